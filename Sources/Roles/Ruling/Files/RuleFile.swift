package import PromQL
package import YAMLCoding

/// A file with groups of rules.
///
/// Each of its YAML documents is one of the following:
///
/// - a Prometheus rule file
/// - a `mimirtool` rule file with a `namespace`
/// - a Kubernetes `PrometheusRule`
/// - a Sloth or Pyrra file
/// - a list of such resources
package struct RuleFile: Sendable {
    /// The groups of one document or resource.
    package struct Part: Sendable {
        /// The namespace that the document specifies; nil if it has to be derived from the file name.
        package var namespace: String?
        package var documents: [RuleGroupDocument]
    }

    package var parts: [Part]
    /// Warnings about parts of the file that are ignored.
    package var warnings: [RuleProblem]

    package var groups: [RuleGroup] { parts.flatMap(\.documents).map(\.group) }

    /// Reads and checks a file; an empty one has no groups.
    ///
    /// - Parameter features: The PromQL features that expressions may use.
    /// - Throws: ``RuleFileError`` with the problems found.
    package init(
        yaml: String,
        features: LanguageFeatures = .standard
    ) throws(RuleFileError) {
        let roots: [YAMLNode]
        do throws(YAMLError) {
            roots = try YAMLReader.documents(in: yaml)
        } catch {
            throw RuleFileError(error)
        }
        var reader = RuleFileReader(features: features)
        parts = reader.parts(in: roots)
        warnings = try reader.finish()
    }
}

/// Why a rule file is refused.
package struct RuleFileError: Error, Sendable, CustomStringConvertible {
    /// The problems in file order; if there are too many, the last entry says how many are not listed.
    package var problems: [RuleProblem]

    package init(problems: [RuleProblem]) {
        self.problems = problems
    }

    /// One line for each problem.
    package var description: String { problems.map(\.description).joined(separator: "\n") }
}

/// An error or a warning about a rule file.
package struct RuleProblem: Sendable, Equatable, CustomStringConvertible {
    /// The line number, starting at 1; 0 if unknown.
    package var line: Int
    /// The column number, starting at 1; 0 if unknown.
    package var column: Int
    /// The group and the rule, for example `group "node", rule 1, "InstanceDown"`; empty if the problem is outside of
    /// any rule or objective.
    package var place: String
    package var reason: String

    package init(line: Int = 0, column: Int = 0, place: String = "", reason: String) {
        self.line = line
        self.column = column
        self.place = place
        self.reason = reason
    }

    /// The problem as one line, such as `5:11: group "node", rule 1, "InstanceDown": could not parse expression: …`.
    package var description: String {
        (line > 0 ? "\(line):\(column): " : "") + (place.isEmpty ? "" : place + ": ") + reason
    }
}

extension RuleFileError {
    package init(_ error: YAMLError) { self.init(error.reason, at: error.position) }

    package init(_ reason: String, at position: YAMLPosition) {
        self.init(problems: [RuleProblem(reason, at: position)])
    }
}

extension RuleProblem {
    /// Creates a problem, truncating a reason that is too long.
    init(_ reason: String, at position: YAMLPosition, place: String = "") {
        self.init(
            line: position.line,
            column: position.column,
            place: place,
            reason: MessageLimits.excerpt(reason, maximumSize: MessageLimits.maximumReasonSize)
        )
    }
}
