import ClusterInterface
import Foundation
import Logging
import MetricsModel
import Testing

@testable import Ruling

@Suite struct RuleFolderTests {
    @Test func `files belong to tenants, and a mistake changes nothing`() throws {
        let folder = FileManager.default.temporaryDirectory
            .appending(path: "engram-rule-files-\(UUID().uuidString)")
        defer { try? FileManager.default.removeItem(at: folder) }
        let manager = FileManager.default
        try manager.createDirectory(
            at: folder.appending(path: "red"),
            withIntermediateDirectories: true
        )
        func write(_ name: String, _ rule: String) throws {
            try "groups: [{name: g, rules: [\(rule)]}]"
                .write(to: folder.appending(path: name), atomically: true, encoding: .utf8)
        }
        let logger = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
        let rules = RuleFolder(path: folder.path, tenant: .anonymous, logger: logger)
        #expect(rules.changedGroups()?.isEmpty == true)
        #expect(rules.changedGroups() == nil)

        try write("a.yml", "{record: a, expr: up}")
        try write("red/b.yaml", "{record: b, expr: up}")
        try write("c.txt", "{record: c, expr: up}")
        let groups = try #require(rules.changedGroups())
        let found = groups.map {
            "\($0.key.tenant.name) \($0.key.namespace) \($0.value.rules[0].name)"
        }
        #expect(found.sorted() == ["anonymous a.yml a", "red b.yaml b"])

        try write("a.yml", "{record: a, expr: up(}")
        #expect(rules.changedGroups()?.count == 2)
        #expect(rules.changedGroups() == nil)
        try manager.removeItem(at: folder.appending(path: "a.yml"))
        #expect(rules.changedGroups()?.keys.map(\.namespace) == ["b.yaml"])
    }

    @Test(arguments: [String.Encoding.utf8, .utf16])
    func `a file opens in the encoding that an editor saved it in`(
        _ encoding: String.Encoding
    ) throws {
        let folder = FileManager.default.temporaryDirectory
            .appending(path: "engram-rule-files-\(UUID().uuidString)")
        defer { try? FileManager.default.removeItem(at: folder) }
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        let mark = encoding == .utf8 ? "\u{FEFF}" : ""
        let text = mark + "groups:\r\n- name: g\r\n  rules: [{record: ü, expr: up}]\r\n"
        try text.write(to: folder.appending(path: "a.yml"), atomically: true, encoding: encoding)
        let logger = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
        let rules = RuleFolder(path: folder.path, tenant: .anonymous, logger: logger)
        let groups = try #require(rules.changedGroups())
        #expect(groups.values.flatMap(\.rules).map(\.name) == ["ü"])
    }
}
