import Foundation
import TestSupport
import Testing

/// Checks that each suite of the system tier has the trait `.sideBySide`.
///
/// The trait limits how many suites run at once, and runs their tests on threads that may block.
@Suite struct SystemSuiteTests {
    @Test func `every test of the system tier is in a suite that runs side by side`() throws {
        let files = try SourceTree.files(in: Checkout.file("Tests/System"))
        #expect(files.count > 50)
        for file in files {
            for line in Self.violations(in: file) {
                Issue.record("Tests/\(file.path): \(line): add @Suite(.sideBySide)")
            }
        }
    }

    @Test(arguments: [
        ("@Suite(.sideBySide) struct A {\n    @Test func a() {}\n}", []),
        ("@Suite(\n    .sideBySide\n)\nstruct A {\n    @Test func a() {}\n}", []),
        ("extension IntegrationTests {\n    @Suite struct A { @Test func a() {} }\n}", []),
        ("private struct Server {\n    let port: Int\n}", []),
        ("@Suite(.sideBySide) struct A {\n}\nstruct B {\n    @Test func b() {}\n}", ["struct B {"]),
        ("@Test func a() {\n}", ["@Test func a() {"]),
    ])
    func `the check finds tests outside such a suite`(text: String, expected: [Substring]) {
        let file = SourceTree.File(path: "System/A.swift", lines: text.split(separator: "\n"))
        #expect(Self.violations(in: file) == expected)
    }

    /// Returns the first line of each top-level declaration that has tests and lacks the trait.
    private static func violations(in file: SourceTree.File) -> [Substring] {
        file.code.split(separator: "}").compactMap { lines in
            // An extension has the traits of its type.
            let head = lines.first { $0.first?.isWhitespace == false && $0.last == "{" }
            guard let head, !head.hasPrefix("extension "),
                lines.contains(where: { $0.hasBytes(of: "@Test") }),
                !lines.contains(where: { $0.hasBytes(of: ".sideBySide") })
            else { return nil }
            return head
        }
    }
}
