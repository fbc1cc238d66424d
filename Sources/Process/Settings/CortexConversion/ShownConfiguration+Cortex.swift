internal import ClusterInterface
internal import ConfigurationText
internal import Limits

extension ShownConfiguration {
    /// The configuration with the sections and names of Cortex, for programs that read its `/config`.
    package var cortexYAML: String {
        var text =
            "# Settings that Cortex does not have are left out; without names=cortex, all are here.\n"
        var section: [Substring] = []
        for line in lines.sorted(by: { $0.path.lexicographicallyPrecedes($1.path) }) {
            let sections = Array(line.path.dropLast())
            let shared = zip(section, sections).prefix { $0 == $1 }.count
            for (depth, name) in sections.enumerated().dropFirst(shared) {
                text += Self.indentation(depth) + "\(name):\n"
            }
            section = sections
            text += Self.indentation(sections.count)
            text += "\(line.path.last ?? ""): \(line.value)\(line.comment)\n"
        }
        return text
    }

    private struct Line {
        /// The names of the enclosing sections, followed by the name of the key.
        let path: [Substring]
        /// The value as YAML.
        let value: String
        let comment: String
    }

    private var lines: [Line] {
        entries.flatMap { entry in
            let values: [(path: String, value: String)]
            var notes: [String] = []
            if entry.key.section == "limits", let limit = LimitKey.named(entry.key.nameInSection) {
                let value = Self.value(entry.text, limit.property.form)
                values = [("limits." + limit.definition.externalName, value)]
                if entry.text == "0", let zero = limit.definition.cortexZero {
                    notes.append("means \(zero.here)")
                }
            } else {
                let isStructure = entry.key.property.form == .structure
                values = CortexSetting.values(of: entry.key.name, entry.text)
                    .map { ($0.path, isStructure ? $0.text : YAMLScalar.text($0.text)) }
            }
            if let source = entry.source { notes.append("\(source)") }
            let comment = notes.isEmpty ? "" : "  # " + notes.joined(separator: "; ")
            return values.map {
                Line(path: $0.path.split(separator: "."), value: $0.value, comment: comment)
            }
        }
    }

    /// Formats a limit as YAML; lists stay YAML lists, because tools written for Cortex expect that.
    private static func value(_ text: String, _ form: ValueForm) -> String {
        switch form {
        // The text is JSON, which is valid YAML.
        case .structure: text
        case .list:
            "["
                + text.split(separator: ",").map { YAMLScalar.text(String($0)) }
                .joined(separator: ", ") + "]"
        case .text, .number, .size, .boolean, .duration: YAMLScalar.text(text)
        }
    }

    private static func indentation(_ depth: Int) -> String {
        String(repeating: "  ", count: depth)
    }
}
