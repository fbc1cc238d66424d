/// Why a template cannot be parsed.
package struct TemplateError: Error, Equatable, CustomStringConvertible {
    /// The line number, starting at 1.
    package var line: Int
    package var reason: String

    package var description: String { "line \(line): \(reason)" }
}

/// Why the expansion of a template ends early.
enum TemplateFault: Error {
    /// The template failed with this message.
    case failed(String)
    /// The result of a query is needed.
    case needs(query: String)
    /// The whole evaluation has to end, for this reason.
    case stopped(any Error)

    /// A function failed.
    static func calling(_ function: String, _ reason: String) -> TemplateFault {
        .failed("error calling \(function): \(reason)")
    }
}
