internal import JSONCoding

extension JSON {
    /// Returns the member at a dot-separated path.
    ///
    /// A member's name may itself contain dots. For example, Kubernetes nests the claim `namespace` in a member named
    /// `kubernetes.io`.
    func member(at path: Substring) -> JSON? {
        if let member = self[String(path)] { return member }
        for dot in path.indices where path[dot] == "." {
            let rest = path[path.index(after: dot)...]
            if let member = self[String(path[..<dot])]?.member(at: rest) { return member }
        }
        return nil
    }
}
