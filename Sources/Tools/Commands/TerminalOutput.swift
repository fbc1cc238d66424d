internal import Glibc
internal import Machine

/// Writes to standard output, and escapes all control characters except line feeds and tabs.
///
/// This function takes the place of `Swift.print` in all commands. Commands print names and comments written by
/// tenants, and such text must not be able to move the cursor or change the terminal's state.
func print(_ item: Any, terminator: String = "\n") {
    Swift.print(TerminalText.lines("\(item)"), terminator: terminator)
}

/// Writes to standard error, and escapes all control characters except line feeds and tabs.
func printError(_ text: String) {
    // Flush standard output first, to preserve the order if it goes to the same file as standard error.
    fflush(nil)
    StandardError.write(TerminalText.lines(text))
}

/// Escapes control characters for a terminal.
///
/// The escapes have JSON's form `\uXXXX`, so JSON output stays valid and keeps its meaning.
enum TerminalText {
    /// Escapes control characters except line feeds and tabs.
    static func lines(_ text: String) -> String { escaped(text, keepsLayout: true) }

    /// Escapes all control characters, so that a name or comment cannot fake extra lines or columns.
    static func field(_ text: String) -> String { escaped(text, keepsLayout: false) }

    private static func escaped(_ text: String, keepsLayout: Bool) -> String {
        func isControl(_ value: UInt32) -> Bool {
            if value == 0x0A || value == 0x09 { return !keepsLayout }
            return value < 0x20 || 0x7F...0x9F ~= value
        }
        // Return early if there is nothing to escape, which speeds up long block dumps. Checking bytes is enough,
        // because the UTF-8 form of every control character contains a byte for which `isControl` is true.
        guard text.utf8.contains(where: { isControl(UInt32($0)) }) else { return text }
        var result = ""
        for scalar in text.unicodeScalars {
            if isControl(scalar.value) {
                result += "\\u" + String(0x1_0000 + scalar.value, radix: 16).dropFirst()
            } else {
                result.unicodeScalars.append(scalar)
            }
        }
        return result
    }
}
