internal import JSONCoding

/// The stored limits of one tenant, as a JSON object whose keys are Cortex's names for the limits.
package struct OverridesDocument: Sendable, Equatable {
    /// A limit with different values in two documents.
    package struct Change: Sendable, Equatable {
        package var name: String
        /// The value in the earlier document as JSON; nil if it does not have the limit.
        package var before: String?
        /// The value in the later document as JSON; nil if that document does not have the limit.
        package var after: String?
    }

    /// The maximum size in bytes of a document.
    package static let maximumSize = 1 << 20

    var values: [String: JSON]

    /// Creates a document that sets no limits.
    package init() { values = [:] }

    /// Parses a document that comes from a client or from the store, without checking the names of its limits.
    package init(json: String) throws(OverridesRefusal) {
        guard json.utf8.count <= Self.maximumSize else {
            throw OverridesRefusal(
                "the limits have \(json.utf8.count) bytes as JSON, limit \(Self.maximumSize)"
            )
        }
        let value: JSON
        do {
            value = try JSON(parsing: json)
        } catch {
            throw OverridesRefusal(
                "expected a JSON object of limits with their values, such as "
                    + #"{"ingestion_rate":5000}; this is not JSON, or nested too deeply"#
            )
        }
        guard case .object(let members) = value else {
            throw OverridesRefusal(
                #"expected a JSON object of limits with their values, such as {"ingestion_rate":5000}"#
            )
        }
        values = Dictionary(members.map { ($0.name, $0.value) }) { first, _ in first }
    }

    /// The document as JSON text, with names sorted so that equal documents produce the same text.
    package var json: String { JSON(members: values.map { ($0, $1) }).sorted.storedText }

    /// The differences from an earlier document, sorted by limit name.
    package func changes(from earlier: OverridesDocument) -> [Change] {
        Set(values.keys).union(earlier.values.keys).sorted().compactMap { name in
            guard values[name] != earlier.values[name] else { return nil }
            return Change(
                name: name,
                before: earlier.values[name]?.storedText,
                after: values[name]?.storedText
            )
        }
    }
}

/// Why limits are refused.
package struct OverridesRefusal: Error, Equatable, CustomStringConvertible {
    package let description: String

    init(_ description: String) { self.description = description }
}
