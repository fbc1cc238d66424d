import Foundation
import Testing

/// Checks that all YAML goes through the reader with limits.
@Suite struct YAMLTests {
    @Test func `only YAMLCoding uses a library for YAML`() throws {
        let files = try SourceTree.read().files
        #expect(files["YAMLCoding"]?.contains(where: Self.usesLibrary) == true)
        for (target, files) in files where target != "YAMLCoding" {
            #expect(files.filter(Self.usesLibrary).map(\.path) == [])
        }
    }

    @Test(arguments: [
        "import Yams", "internal import CYaml", "FileProvider<YAMLSnapshot>(filePath: path)",
    ])
    func `the check finds each library`(line: String) {
        #expect(Self.usesLibrary(SourceTree.File(path: "Ruling/X.swift", lines: [line[...]])))
    }

    /// Yams, the libyaml in it, or the reader of swift-configuration.
    private static func usesLibrary(_ file: SourceTree.File) -> Bool {
        file.imports.contains { $0 == "Yams" || $0 == "CYaml" }
            || file.text.hasBytes(of: "YAMLSnapshot")
    }
}
