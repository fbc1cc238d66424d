package import Machine
internal import YAMLCoding

/// Why a configuration is refused.
///
/// The description has one line for each mistake, which names the key, flag, variable or file. Passwords are masked
/// before a value is stored in the error.
package enum ConfigurationError: Error, Equatable, CustomStringConvertible {
    /// An unknown flag; `suggestion` is the closest known one.
    case unknownFlag(flag: String, suggestion: String?)
    /// A flag that only other executables have.
    case flagOfOtherExecutable(flag: String, executable: Executable, others: [Executable])
    /// A flag that needs a value, but is the last argument or is followed by another flag.
    case missingValue(flag: String)
    /// A value for a flag that takes none.
    case unexpectedValue(flag: String)
    /// A flag that was given twice.
    case repeatedFlag(flag: String)
    /// An argument that does not follow a flag.
    case unexpectedArgument(String)

    /// The file cannot be read.
    case fileUnreadable(path: String, reason: String)
    /// The file is not YAML with sections and keys.
    case fileMalformed(path: String, reason: String)
    /// An unknown key in the file.
    case unknownKey(key: String, source: ValueSource, suggestion: String?)
    /// A key that the file has twice.
    case repeatedKey(key: String, source: ValueSource)
    /// An `ENGRAM_…` variable that belongs to no key.
    case unknownVariable(name: String, suggestion: String?)
    /// An unknown limit in the overrides file; `key` is its path in the file.
    case unknownLimit(key: String, source: ValueSource, suggestion: String?, known: [String])
    /// A value of the wrong type or out of range.
    case invalidValue(key: String, value: String, source: ValueSource, reason: String)
    /// A required key that is not set.
    case missingKey(key: String, executable: Executable, expectation: String)
    /// A value that is valid by itself, but contradicts another one.
    case contradiction(key: String, value: String, source: ValueSource, reason: String)
    /// Several errors, sorted by line; `count` includes errors that are omitted from the list.
    case several([ConfigurationError], count: Int)

    /// The exit status of the process.
    package var exitCode: ExitCode {
        switch self {
        case .unknownFlag, .flagOfOtherExecutable, .missingValue, .unexpectedValue, .repeatedFlag,
            .unexpectedArgument:
            .usage
        case .fileUnreadable, .fileMalformed, .unknownKey, .repeatedKey, .unknownVariable,
            .unknownLimit, .invalidValue, .missingKey, .contradiction, .several:
            .configuration
        }
    }

    /// The line of the mistake; nil if it is not in a file.
    var line: Int? {
        switch self {
        case .unknownKey(_, .file(_, let line), _), .repeatedKey(_, .file(_, let line)),
            .unknownLimit(_, .file(_, let line), _, _), .invalidValue(_, _, .file(_, let line), _),
            .contradiction(_, _, .file(_, let line), _):
            line
        default: nil
        }
    }

    package var description: String {
        switch self {
        case .unknownFlag(let flag, let suggestion):
            "unknown flag \(flag)" + Self.question(suggestion)
        case .flagOfOtherExecutable(let flag, let executable, let others):
            "\(executable.name) has no flag \(flag); it belongs to "
                + others.map(\.name).joined(separator: ", ")
        case .missingValue(let flag): "flag \(flag) needs a value"
        case .unexpectedValue(let flag): "flag \(flag) takes no value"
        case .repeatedFlag(let flag): "flag \(flag) is given twice"
        case .unexpectedArgument(let argument): "unexpected argument \"\(argument)\""
        case .fileUnreadable(let path, let reason): "cannot read the file \(path): \(reason)"
        case .fileMalformed(let path, let reason): "file \(path): \(reason)"
        case .unknownKey(let key, let source, let suggestion):
            "unknown key \(MessageLimits.excerpt(key)) in \(source)"
                + (key == "scrape_configs" ? Self.prometheusHint : Self.question(suggestion))
        case .repeatedKey(let key, let source): "key \(key) is set again in \(source)"
        case .unknownVariable(let name, let suggestion):
            "unknown environment variable \(name)" + Self.question(suggestion)
        case .unknownLimit(let key, let source, let suggestion, let known):
            "unknown limit \(key) in \(source)"
                + (suggestion.map { "; did you mean \($0)?" }
                    ?? "; expected one of " + known.joined(separator: ", "))
        case .invalidValue(let key, let value, let source, let reason):
            "\(key): \"\(MessageLimits.excerpt(value))\" from \(source) is refused: "
                + MessageLimits.excerpt(reason, maximumSize: MessageLimits.maximumReasonSize)
        case .missingKey(let key, let executable, let expectation):
            "\(key): required by \(executable.name); expected \(expectation)"
        case .contradiction(let key, let value, let source, let reason):
            "\(key): \"\(value)\" from \(source) is refused: \(reason)"
        case .several(let mistakes, let count):
            "\(count) mistakes\n" + mistakes.map { "  \($0)" }.joined(separator: "\n")
                + (count > mistakes.count ? "\n  and \(count - mistakes.count) more" : "")
        }
    }

    private static let prometheusHint =
        "; this looks like a configuration of Prometheus. Engram does not scrape: "
        + "run Prometheus with this file, and point its remote_write to /api/v1/push"

    private static func question(_ suggestion: String?) -> String {
        suggestion.map { "; did you mean \($0)?" } ?? ""
    }
}

/// The place where a value was set.
package enum ValueSource: Sendable, Equatable, CustomStringConvertible {
    case flag(String)
    case environment(variable: String)
    /// A line of a file; line numbers start at 1.
    case file(path: String, line: Int)
    case standard

    package var description: String {
        switch self {
        case .flag(let flag): "flag \(flag)"
        case .environment(let variable): "environment variable \(variable)"
        case .file(let path, let line): "file \(path), line \(line)"
        case .standard: "the default"
        }
    }
}
