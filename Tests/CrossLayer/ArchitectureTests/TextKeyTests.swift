import Foundation
import Testing

/// Checks that no text from a tenant is used as a key of type `String`.
///
/// `String` treats "é" and "e" with a combining accent as equal, but label names and values are compared as bytes. Two
/// such keys get each other's values, and make `Dictionary(uniqueKeysWithValues:)` trap.
@Suite struct TextKeyTests {
    private static let advice =
        "use ByteString; if no key there can be a tenant's text, add the file to OwnNames"

    @Test func `no dictionary or set is declared with keys of type String`() throws {
        for file in try Self.checkedFiles() {
            for line in file.lines(with: Self.textKeys) {
                Issue.record("\(file.path): \(line.drop { $0 == " " }): \(Self.advice)")
            }
        }
    }

    @Test(arguments: [
        ("var names: [String: Int] = [:]", true), ("var seen = Set<Substring>()", true),
        ("let rows: Dictionary<String, Row>", true), ("var groups: [[String]: Int]", true),
        ("Dictionary(uniqueKeysWithValues: pairs)", true),
        ("var names: [ByteString: String]", false),
        ("let names: [String] = []", false), ("var seen: Set<ByteString>", false),
    ])
    func `the check tells keys from values`(line: String, isFound: Bool) {
        let file = SourceTree.File(path: "PromQL/X.swift", lines: [line[...]])
        #expect(file.lines(with: Self.textKeys).count == (isFound ? 1 : 0))
    }

    @Test func `every exception names a file or a folder`() throws {
        let paths = try SourceTree.read().files.values.joined().map(\.path)
        for path in OwnNames.paths {
            let exists = paths.contains { $0.hasPrefix(path) }
            #expect(exists, "\(path)")
        }
    }

    // Only debug builds are checked, because optimised code has no trace of `String`'s `Hashable` conformance.
    #if DEBUG
    /// Finds what the source does not spell out: `Set(names)`, `Dictionary(grouping:)`, a synthesized `Hashable`.
    @Test func `no compiled function hashes a String`() throws {
        // Skip files that log, because the fields of a log line are a dictionary with `String` keys.
        for file in try Self.checkedFiles() where !file.imports.contains("Logging") {
            let functions = try Self.functionsThatHashText(in: file.path)
            guard !functions.isEmpty else { continue }
            Issue.record("\(file.path): \(Self.advice); `swift demangle` reads \(functions)")
        }
    }

    @Test func `the check finds a synthesized hash, and passes an enum with raw values`() throws {
        #expect(try Self.functionsThatHashText(in: "MetricsModel/TenantID.swift").count == 1)
        #expect(
            try Self.functionsThatHashText(in: "MetricsModel/Labels/LabelMatcher.swift").isEmpty
        )
    }
    #endif

    private static func checkedFiles() throws -> [SourceTree.File] {
        try SourceTree.read().files.values.joined().filter { !OwnNames.include($0.path) }
    }

    private static let textKeys =
        ["uniqueKeysWithValues"]
        + ["String", "Substring", "String?", "[String]"].flatMap {
            ["[\($0):", "Set<\($0)>", "Dictionary<\($0),"]
        }

    /// The symbols of the conformances of `String` and `Substring` to `Hashable`.
    private static let conformances = ["$sSSSHsWP", "$sSsSHsWP"]

    /// The mangled names of the functions in a file's object code that use one of ``conformances``.
    ///
    /// - Parameter path: Begins with the name of the target.
    private static func functionsThatHashText(in path: String) throws -> [Substring] {
        let parts = path.split(separator: "/")
        let module = parts[0].replacing("-", with: "_")
        let object = Bundle.main.bundleURL
            .appending(path: "\(module).build/\(parts[parts.count - 1]).o")
        let bytes = try Data(contentsOf: object)
        guard conformances.contains(where: { bytes.range(of: Data($0.utf8)) != nil }) else {
            return []
        }
        var function: Substring = ""
        var found: Set<Substring> = []
        for line in try namesAndUses(in: object).split(separator: "\n") {
            if line.hasSuffix(">:") {
                function = line.drop { $0 != "<" }.dropFirst().dropLast(2)
            } else if !function.hasSuffix("TW") {
                // Names that end in `TW` are skipped: the compiler generates them for enums with raw values.
                found.insert(function)
            }
        }
        return found.sorted()
    }

    /// The lines of the disassembly that begin a function or name one of ``conformances``.
    private static func namesAndUses(in object: URL) throws -> String {
        let (process, output) = (Process(), Pipe())
        process.executableURL = URL(filePath: "/bin/sh")
        process.arguments =
            ["-c", #"objdump -dr "$0" | grep -F -e '>:' -e "$1" -e "$2""#, object.path]
            + conformances
        process.standardOutput = output
        try process.run()
        let text = String(
            decoding: try output.fileHandleForReading.readToEnd() ?? Data(),
            as: UTF8.self
        )
        process.waitUntilExit()
        try #require(
            process.terminationStatus == 0,
            "objdump of binutils did not read \(object.path)"
        )
        return text
    }
}
