import ClusterInterface
import ConfigurationText
import Limits

@testable import Settings

/// The text of `docs/reference/configuration.md`.
enum ConfigurationReference {
    /// Every key with its effect, type, range and default, in the order of the table.
    static func markdown() -> String {
        var text = introduction
        var section = ""
        for key in ConfigurationKey.all {
            if key.section != section {
                section = key.section
                text += "\n## \(section)\n"
            }
            text += entry(key)
        }
        return text
    }

    private static let introduction = """
        # Configuration

        This page is generated from the source code. To change it, edit the description of the key there and run `make
        docs`.

        You can set each key with a flag, with an environment variable or in the configuration file. A flag overrides
        an environment variable, which overrides the file. The table shows the three spellings of a key named
        `section.someKey`.

        | Place | Spelling |
        | --- | --- |
        | flag | `--section-some-key VALUE` or `--section-some-key=VALUE` |
        | environment | `ENGRAM_SECTION_SOME_KEY=VALUE` |
        | file, named by `--config FILE` | YAML: `section:`, and below it `someKey: VALUE` |

        Durations are whole numbers with the units `y` (365 days), `w`, `d`, `h`, `m`, `s` and `ms`,
        largest first: `24h`, `1h30m`, `100ms`, `0`. Sizes are bytes, or have a unit: `KiB`, `MiB`, `GiB`, `KB`, `MB`,
        `GB`. Lists are separated by commas; the file may also have a YAML list. Words such as `true`
        and `info` may be in upper case.

        Configuration files may be in UTF-8 or UTF-16, with or without a byte-order mark. The [YAML](yaml.md) page
        lists the limits of the parser, and explains how it reads anchors and values such as `yes`, `1_500_000` and
        `null`.

        All values are checked at start. If a key, variable or flag does not exist, a value is out of
        range, or values contradict each other, the process ends at once with a message that names the
        key. The exit code is 64 for wrong flags, and 78 otherwise.

        All processes of a cluster can share one configuration file. If the file or the environment sets a key that
        only other executables use, a process validates the value and then ignores it. Passing such a key as a flag is
        an error. Engram also ignores the variables that Kubernetes sets for its Services, such as
        `ENGRAM_SERVICE_HOST`.

        `--check-config` checks the configuration and prints it; a running process shows the same at
        `/config`. Both mask passwords. `--help` lists the keys of one executable.

        """

    private static func entry(_ key: ConfigurationKey) -> String {
        let users =
            key.executables == Executable.allCases
            ? "every executable" : key.executables.map { "`\($0.name)`" }.joined(separator: ", ")
        return """

            ### `\(key.name)`

            \(key.documentation)

            - Accepts: \(key.expectation)
            - Default: \(defaults(of: key))\(defaultWithUnit(of: key))
            - Flag `\(key.flag)`, variable `\(key.environmentVariable)`
            - Used by: \(users)
            \(override(of: key))
            """
    }

    /// A list item with the names that a limit has in the configuration and overrides files; empty if `key` is not a
    /// limit.
    private static func override(of key: ConfigurationKey) -> String {
        guard key.section == "limits", let limit = LimitKey.named(key.nameInSection) else {
            return ""
        }
        let names = limit.definition.names.map { "`\($0)`" }.joined(separator: ", ")
        return
            "- Names in the configuration file and in [per-tenant overrides](../operation/limits.md): \(names)\n"
    }

    /// The key's default; if it differs between executables, each default with the executables that use it.
    private static func defaults(of key: ConfigurationKey) -> String {
        var groups: [(text: String, executables: [Executable])] = []
        for executable in key.executables {
            let text = key.defaultText(for: executable)
            if let index = groups.firstIndex(where: { $0.text == text }) {
                groups[index].executables.append(executable)
            } else {
                groups.append((text, [executable]))
            }
        }
        guard groups.count > 1 else { return groups.map { shown($0.text) }.joined() }
        return groups.map { group in
            "\(shown(group.text)) (" + group.executables.map(\.name).joined(separator: ", ") + ")"
        }.joined(separator: ", ")
    }

    /// The default in a binary unit, for a size that `/config` shows in bytes; empty for other keys.
    private static func defaultWithUnit(of key: ConfigurationKey) -> String {
        guard key.expectation.hasPrefix("a size"),
            let bytes = Int(key.defaultText(for: key.executables[0])), bytes > 0,
            bytes.isMultiple(of: 1024)
        else { return "" }
        return " (\(ByteCount(bytes: bytes)))"
    }

    private static func shown(_ text: String) -> String {
        text.isEmpty ? "empty" : text.contains(" ") ? text : "`\(text)`"
    }
}
