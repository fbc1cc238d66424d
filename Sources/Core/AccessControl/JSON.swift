internal import MetricsModel

/// A JSON value of a token or of a key set.
enum JSON: Sendable, Equatable {
    case null
    case boolean(Bool)
    case number(Double)
    case string(String)
    case array([JSON])
    case object([ByteString: JSON])

    /// The member of an object; nil if there is none.
    subscript(name: String) -> JSON? {
        guard case .object(let members) = self else { return nil }
        return members[bytesOf: name]
    }

    var string: String? {
        guard case .string(let string) = self else { return nil }
        return string
    }

    /// The member at a path of names with dots between them.
    ///
    /// A name may have dots itself: Kubernetes has the claim `namespace` in `kubernetes.io`.
    func member(at path: Substring) -> JSON? {
        if let member = self[String(path)] { return member }
        for dot in path.indices where path[dot] == "." {
            let rest = path[path.index(after: dot)...]
            if let member = self[String(path[..<dot])]?.member(at: rest) { return member }
        }
        return nil
    }

    /// The elements of a list of strings; nil for anything else.
    var strings: [String]? {
        guard case .array(let elements) = self else { return nil }
        let strings = elements.compactMap(\.string)
        return strings.count == elements.count ? strings : nil
    }
}
