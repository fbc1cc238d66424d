import ClusterInterface
import Foundation
import Logging
import MetricsModel
import Synchronization
import Testing

@testable import Ruling

@Suite final class RuleFolderTests {
    private let manager = FileManager.default
    private let path: String
    private let folder: RuleFolder

    init() throws {
        path =
            manager.temporaryDirectory.appending(path: "engram-rule-files-\(UUID().uuidString)")
            .path
        try manager.createDirectory(atPath: path, withIntermediateDirectories: true)
        let time = Atomic<Int64>(0)
        folder = RuleFolder(
            path: path,
            tenant: .anonymous,
            uptime: { time.add(RuleFolder.pollInterval, ordering: .relaxed).newValue },
            logger: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
        )
    }

    deinit { try? manager.removeItem(atPath: path) }

    private func write(_ name: String, _ rule: String, before: String = "") throws {
        let url = URL(fileURLWithPath: path + "/" + name)
        try manager.createDirectory(
            at: url.deletingLastPathComponent(),
            withIntermediateDirectories: true
        )
        try (before + "groups: [{name: g, rules: [\(rule)]}]").write(
            to: url,
            atomically: true,
            encoding: .utf8
        )
    }

    /// Tenant, namespace and first rule of each group.
    private func groups() -> [String] {
        folder.poll()
        return folder.documents.map {
            "\($0.tenant.name) \($0.namespace) \($1.group.rules[0].name)"
        }.sorted()
    }

    @Test func `files belong to tenants, and a mistake changes nothing`() throws {
        #expect(groups() == [])
        try write("a.yml", "{record: a, expr: up}")
        try write("red/b.YAML", "{record: b, expr: up}")
        try write("c.txt", "{record: c, expr: up}")
        #expect(groups() == ["anonymous a.yml a", "red b.YAML b"] && folder.takeChange())
        #expect(groups().count == 2 && !folder.takeChange())
        try write("a.yml", "{record: a, expr: up(}")
        #expect(groups().count == 2)
        try manager.removeItem(atPath: path + "/a.yml")
        #expect(groups() == ["red b.YAML b"] && folder.takeChange())
    }

    @Test func `a ConfigMap gives its rules once, also after a change`() throws {
        try manager.createSymbolicLink(atPath: path + "/r.yml", withDestinationPath: "..data/r.yml")
        for version in ["a", "b"] {
            try write("..2026_\(version)/r.yml", "{record: \(version), expr: up}")
            try? manager.removeItem(atPath: path + "/..data")
            try manager.createSymbolicLink(
                atPath: path + "/..data",
                withDestinationPath: "..2026_\(version)"
            )
            #expect(groups() == ["anonymous r.yml \(version)"])
        }
    }

    @Test func `rules stay in force while their file or folder cannot be read`() throws {
        try write(".hidden/a.yml", "{record: a, expr: up}")
        try manager.createSymbolicLink(
            atPath: path + "/a.yml",
            withDestinationPath: ".hidden/a.yml"
        )
        #expect(groups() == ["anonymous a.yml a"])
        for gone in [path + "/.hidden", path] {
            try manager.removeItem(atPath: gone)
            #expect(groups() == ["anonymous a.yml a"])
        }
    }

    @Test func `a file may name its namespace, and the first of two equal groups counts`() throws {
        try write("a.yml", "{record: a, expr: up}", before: "namespace: shop\n")
        try write("b.yml", "{record: b, expr: up}", before: "namespace: shop\n")
        #expect(groups() == ["anonymous shop a"])
    }

    @Test(arguments: [String.Encoding.utf8, .utf16])
    func `a file opens in the encoding that an editor saved it in`(
        _ encoding: String.Encoding
    ) throws {
        let mark = encoding == .utf8 ? "\u{FEFF}" : ""
        let text = mark + "groups:\r\n- name: g\r\n  rules: [{record: ü, expr: up}]\r\n"
        try text.write(toFile: path + "/a.yml", atomically: true, encoding: encoding)
        #expect(groups() == ["anonymous a.yml ü"])
    }
}
