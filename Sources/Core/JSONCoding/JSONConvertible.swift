/// A type that can be used as a member value in a ``JSON`` dictionary literal.
package protocol JSONConvertible {
    var json: JSON { get }
}

extension JSON: JSONConvertible, ExpressibleByDictionaryLiteral {
    package var json: JSON { self }

    /// An object with the members in this order; members whose value is nil are omitted.
    package init(dictionaryLiteral members: (String, (any JSONConvertible)?)...) {
        self = .object(members.compactMap { name, value in value.map { Member(name, $0.json) } })
    }

    /// An object with the members in this order.
    package init(members: some Sequence<(String, some JSONConvertible)>) {
        self = .object(members.map { Member($0.0, $0.1.json) })
    }

    /// Returns an object with this object's members followed by the members of `other`.
    package func appending(_ other: JSON) -> JSON { .object(members + other.members) }
}

extension String: JSONConvertible {
    package var json: JSON { .string(self) }
}

extension Bool: JSONConvertible {
    package var json: JSON { .boolean(self) }
}

extension Int: JSONConvertible {
    package var json: JSON { .integer(Int64(self)) }
}

extension Int64: JSONConvertible {
    package var json: JSON { .integer(self) }
}

extension Array: JSONConvertible where Element: JSONConvertible {
    package var json: JSON { .array(map(\.json)) }
}
