/// The error of an invalid script, or of a `load` that cannot be stored.
struct ScriptError: Error, Equatable, CustomStringConvertible {
    /// The name of the script, as the caller gave it.
    var script: String
    /// The line number, starting at 1.
    var line: Int
    var reason: String

    var description: String { "\(script):\(line): \(reason)" }
}

/// The error in a line.
struct SyntaxFault: Error, Equatable {
    var reason: String
    /// The line number, starting at 1; nil means the current line.
    var line: Int?
}
