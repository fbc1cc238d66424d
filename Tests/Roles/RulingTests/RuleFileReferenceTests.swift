import Ruling
import Testing

/// Compares the errors of rule files with those of Prometheus.
@Suite(.enabled(if: References.exist, "\(References.comment)")) struct RuleFileReferenceTests {
    private struct Case: Decodable {
        var id: String
        var yaml: String
        var errors: [String]
    }

    @Test func `the same files are refused, with the same reasons`() throws {
        let cases = try References.cases("rulefiles.jsonl", Case.self)
        #expect(cases.count > 70)
        // These cases are skipped. Unlike Prometheus, Engram accepts the fields that Mimir and Thanos add, and reads
        // all YAML documents of a file.
        let differing = ["source-tenants", "namespace", "partial-response", "second-document"]
        for one in cases where !differing.contains(one.id) {
            var problems: [RuleProblem] = []
            do throws(RuleFileError) {
                _ = try RuleFile(yaml: one.yaml)
            } catch {
                problems = error.problems
            }
            #expect(problems.isEmpty == one.errors.isEmpty, "\(one.id): \(problems)")
            // YAML errors are skipped, because our parser words them differently.
            for error in one.errors where !error.hasPrefix("yaml:") {
                let (place, reason) = parts(of: error)
                let known = problems.first { $0.reason.hasSuffix(reason) }
                #expect(known != nil, "\(one.id): \(error), not \(problems)")
                if let place, let known { #expect(known.description.hasPrefix(place), "\(one.id)") }
            }
            for problem in problems {
                #expect(problem.line > 0, "\(one.id): \(problem)")
            }
        }
    }

    /// Splits a Prometheus error such as `0:0: 4:12: reason` into its last position and its reason.
    ///
    /// The position is nil if the error has none, or if the last one is `0:0`.
    private func parts(of error: String) -> (place: String?, reason: String) {
        var place: String?
        var rest = Substring(error)
        while let match = rest.prefixMatch(of: #/([0-9]+:[0-9]+: )/#) {
            place = match.output.1 == "0:0: " ? nil : String(match.output.1)
            rest = rest[match.range.upperBound...]
        }
        if let match = rest.prefixMatch(of: #/group ".*?", rule [0-9]+, ".*?[^\\]?": /#) {
            rest = rest[match.range.upperBound...]
        }
        // The template's name and line come before the reason.
        if let match = rest.firstMatch(of: #/__alert_A:1: /#) {
            rest = rest[match.range.upperBound...]
        }
        return (place, String(rest))
    }
}
