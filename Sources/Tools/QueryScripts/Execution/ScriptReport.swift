/// The result of running a script.
public struct ScriptReport: Sendable {
    /// The number of cases that passed in every storage.
    public internal(set) var passed = 0
    /// The failures, in order of the script.
    public internal(set) var failures: [ScriptFailure] = []

    public var failed: Int { failures.count }
}

/// A case that failed, or an invalid script.
public struct ScriptFailure: Sendable, CustomStringConvertible {
    /// One reason why the case failed.
    public struct Fault: Sendable {
        /// The storages and query variants in which this fault occurred; for each storage, only the first such variant
        /// is listed.
        public internal(set) var places: [String]
        /// A one-line description of the fault.
        public let reason: String
        public let expected: [String]
        public let got: [String]
    }

    /// The name of the script, as the caller gave it.
    public let script: String
    /// The line number, starting at 1.
    public let line: Int
    /// The text of the query that failed; nil if the script is invalid.
    public let query: String?
    /// The faults; at least one.
    public let faults: [Fault]

    /// A line in the usual format of compilers, followed by the expected and the actual result, indented.
    public var description: String {
        let place = "\(script):\(line): " + (query.map { "\($0): " } ?? "")
        return faults.map { fault in
            (["\(place)\(fault.reason)"] + fault.places.map { "    in \($0)" }
                + Self.list("    expected: ", fault.expected)
                + Self.list("    got:      ", fault.got)).joined(separator: "\n")
        }.joined(separator: "\n")
    }

    private static func list(_ title: String, _ lines: [String]) -> [String] {
        let indent = String(repeating: " ", count: title.count)
        return lines.enumerated().map { ($0 == 0 ? title : indent) + $1 }
    }
}
