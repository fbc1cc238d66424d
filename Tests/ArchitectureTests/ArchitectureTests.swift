import Foundation
import Testing

/// Checks that each target imports only targets below it.
@Suite struct ArchitectureTests {
    /// The targets of this package that each target may import.
    ///
    /// ARCHITECTURE.md has a table of the targets.
    static let allowed: [String: Set<String>] = {
        let model: Set = ["MetricsModel"]
        let core = model.union([
            "ChunkCoding", "BlockFormat", "HeadStorage", "WriteAheadLog", "HashRing", "RemoteWrite",
            "PromQL",
        ])
        let roles = core.union(["ClusterInterface", "CHashing"])
        return [
            "MetricsModel": ["CHashing", "CRE2"],
            "ChunkCoding": model,
            "BlockFormat": model.union(["ChunkCoding", "CHashing", "CZstd"]),
            "HeadStorage": model.union(["ChunkCoding", "CHashing"]),
            "WriteAheadLog": model.union(["CHashing"]),
            "HashRing": model,
            "RemoteWrite": model.union(["CSnappy"]),
            "PromQL": model.union(["CHashing"]),
            "YAMLCoding": model,
            "AccessControl": model.union(["CCrypto"]),
            "ClusterInterface": model.union(["BlockFormat", "ChunkCoding", "HashRing"]),
            "ClusterMembership": core.union(["ClusterInterface"]),
            "Distribution": roles,
            "Ingestion": roles,
            "Querying": roles,
            "Compaction": roles,
            "Ruling": roles.union(["YAMLCoding"]),
            "QueryScripts": roles.union(["Querying"]),
            "RuleScripts": core.union([
                "ClusterInterface", "QueryScripts", "Querying", "Ruling", "YAMLCoding",
            ]),
            "PrometheusAPI": core.union([
                "AccessControl", "CZlib", "CZstd", "ClusterInterface", "Compaction", "Distribution",
                "Ingestion", "Querying", "Ruling", "WebInterface",
            ]),
            "ClusterTransport": core.union(["ClusterInterface"]),
            "BlockInspection": model.union(["BlockFormat", "ClusterInterface"]),
            "QueryClient": model.union(["AccessControl"]),
            "CapacityPlanning": ["HashRing"],
            "Diagnosis": model.union([
                "ClusterInterface", "HashRing", "QueryClient", "Querying", "ServiceSupport",
                "StorageSchema",
            ]),
            "StorageSchema": core.union(["ClusterInterface", "SchemaMigrations"]),
            "PostgresStorage": core.union([
                "ClusterInterface", "CLibpq", "SchemaMigrations", "StorageSchema",
            ]),
            "EmbeddedStorage": core.union([
                "CSQLite", "ClusterInterface", "LocalFiles", "SchemaMigrations", "StorageSchema",
            ]),
            "LocalFiles": core.union(["ClusterInterface", "CHashing"]),
            "ServiceSupport": model.union([
                "AccessControl", "ClusterInterface", "Compaction", "Distribution", "Ingestion",
                "PromQL", "Querying", "RemoteWrite", "YAMLCoding",
            ]),
            "TestSupport": ["CSnappy"],
            "QueryFuzzing": model.union(["PromQL"]),
            "ClusterSimulation": core.union([
                "ClusterInterface", "ClusterMembership", "Compaction", "Distribution", "Ingestion",
                "Querying", "TestSupport",
            ]),
            "engram-simulation": ["ClusterSimulation"],
            "Services": core.union([
                "AccessControl", "ClusterInterface", "ClusterMembership", "Compaction",
                "Distribution", "Ingestion", "Querying", "PrometheusAPI", "ClusterTransport",
                "PostgresStorage", "EmbeddedStorage", "LocalFiles", "Ruling", "ServiceSupport",
                "QueryClient", "StorageSchema",
            ]),
            "Commands": core.union([
                "AccessControl", "ClusterInterface", "Compaction", "PrometheusAPI",
                "BlockInspection", "CapacityPlanning", "Diagnosis", "QueryClient", "QueryScripts",
                "Querying",
                "RuleScripts", "Ruling", "ServiceSupport", "Services",
            ]),
            "engram": ["Commands"],
            "engram-distributor": ["Services"],
            "engram-ingester": ["Services"],
            "engram-querier": ["Services"],
        ]
    }()

    /// Targets that do no IO, read no clock of the machine and draw no random number of their own.
    static let core = [
        "MetricsModel", "ChunkCoding", "BlockFormat", "HeadStorage", "WriteAheadLog", "HashRing",
        "RemoteWrite", "PromQL", "AccessControl", "ClusterInterface", "ClusterMembership",
        "Ruling", "YAMLCoding",
    ]

    /// Read once for all tests.
    private static let sources = Result { try SourceTree.read() }

    @Test func `targets import only targets below them`() throws {
        let tree = try Self.sources.get()
        #expect(tree.files.count >= Self.allowed.count - 1, "sources were not found")
        for (target, files) in tree.files {
            guard let allowed = Self.allowed[target] else {
                Issue.record("the target \(target) is not in the table")
                continue
            }
            for file in files {
                for module in file.imports where isOurs(module, tree) && module != target {
                    #expect(allowed.contains(module), "\(file.path) imports \(module)")
                }
            }
        }
    }

    @Test func `the core imports no Foundation`() throws {
        for file in try coreFiles() {
            for module in file.imports {
                #expect(!module.hasPrefix("Foundation"), "\(file.path) imports \(module)")
            }
        }
    }

    @Test(arguments: [
        "ContinuousClock", "SuspendingClock", "Date()", "clock_gettime", "gettimeofday",
        "Task.sleep",
        "SystemRandomNumberGenerator", ".random(in:", ".shuffled()", ".randomElement()", "open(",
        "socket(",
    ])
    func `the core uses no clock, random numbers or files`(word: String) throws {
        for file in try coreFiles() {
            for (number, line) in file.code.enumerated() where line.contains(word) {
                // A generator from the caller makes random numbers repeatable.
                guard !line.contains("using:") else { continue }
                guard !isPartOfLongerName(word, in: line) else { continue }
                Issue.record("\(file.path), code line \(number + 1) has \(word): \(line)")
            }
        }
    }

    @Test func `the check finds what is forbidden`() {
        let file = SourceTree.File(
            path: "PromQL/X.swift",
            lines: ["public import Querying", "import struct Foundation.Date", "// import Nothing"]
        )
        #expect(file.imports == ["Querying", "Foundation"])
        #expect(Self.allowed["PromQL"]?.contains("Querying") == false)
    }

    private func coreFiles() throws -> [SourceTree.File] {
        let tree = try Self.sources.get()
        let files = Self.core.flatMap { tree.files[$0] ?? [] }
        #expect(!files.isEmpty)
        return files
    }

    private func isOurs(_ module: String, _ tree: SourceTree) -> Bool {
        tree.files[module] != nil || ["SchemaMigrations", "CLibpq", "CSQLite"].contains(module)
    }

    /// `reopen(` is not `open(`.
    private func isPartOfLongerName(_ word: String, in line: Substring) -> Bool {
        guard word.hasSuffix("("), let range = line.range(of: word),
            range.lowerBound > line.startIndex
        else {
            return false
        }
        let before = line[line.index(before: range.lowerBound)]
        return before.isLetter || before == "." || before == "_" || line.contains("func ")
    }
}
