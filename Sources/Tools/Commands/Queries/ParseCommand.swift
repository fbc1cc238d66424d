internal import ArgumentParser
internal import Foundation
internal import PromQL

/// `engram parse`.
struct ParseCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "parse",
        abstract: "Parse PromQL expressions from standard input.",
        discussion: """
            Each line of standard input is a JSON string with an expression. The output has a line \
            of JSON for each: {"canonical": …, "pretty": …, "type": …} or {"error": …}.
            """
    )

    @Option(
        parsing: .unconditional,
        help: "Experimental features: all, or a list separated by commas.",
        completion: .list(["all"] + known.keys.sorted()),
        transform: parseFeatures
    )
    var features = LanguageFeatures.standard

    private static let known: [String: LanguageFeatures] = [
        "promql-experimental-functions": .experimentalFunctions,
        "promql-duration-expr": .durationExpressions,
        "promql-extended-range-selectors": .extendedRangeSelectors,
        "promql-binop-fill-modifiers": .fillModifiers,
    ]

    func run() throws {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        while let line = readLine() {
            guard let text = try? JSONDecoder().decode(String.self, from: Data(line.utf8)) else {
                throw CommandFailure("not a JSON string: \(line)")
            }
            print(String(decoding: try encoder.encode(answer(to: text)), as: UTF8.self))
        }
    }

    private func answer(to text: String) -> [String: String] {
        do {
            let expression = try Parser.parse(text, features: features)
            return [
                "canonical": expression.description, "pretty": expression.pretty,
                "type": expression.valueType.rawValue,
            ]
        } catch {
            return ["error": error.description]
        }
    }

    private static func parseFeatures(_ text: String) throws -> LanguageFeatures {
        if text == "all" { return .all }
        return try text.split(separator: ",").reduce(into: .standard) { chosen, name in
            guard let feature = known[String(name)] else {
                throw ValidationError(
                    "\"\(name)\" is not a feature; features are "
                        + known.keys.sorted().joined(separator: ", ")
                )
            }
            chosen.insert(feature)
        }
    }
}
