import Foundation
import Importing
import MetricsModel
import TestSupport
import Testing

/// Everything that a `FolderSource` reads from a folder, merged as the importer would merge it.
struct FolderContent {
    struct Key: Hashable {
        var tenant: String?
        var labels: Labels
        var external = Labels.empty
    }

    private(set) var description: String
    private(set) var days: [SourceDay]
    private(set) var series: [Key: SampleColumns] = [:]
    private(set) var exemplars: [Exemplar] = []
    private(set) var notes: [String] = []
    private(set) var failures: [String] = []
    private(set) var metadata: [MetricMetadata] = []

    /// - Parameter meanwhile: Is called between listing and reading.
    init(
        _ folder: URL,
        tenant: String? = nil,
        range: TimeRange = .all,
        selectors: [[LabelMatcher]] = [],
        meanwhile: () throws -> Void = {}
    ) throws {
        let source = try #require(try FolderSource(path: folder.path))
        var events: [ImportContext.Event] = []
        let context = ImportContext(
            tenant: try tenant.map { try TenantID($0) },
            range: range,
            selectors: selectors,
            temporaryDirectory: NSTemporaryDirectory()
        ) { events.append($0) }
        description = source.description
        days = try source.days(for: context).sorted { $0.number < $1.number }
        try meanwhile()
        for day in days {
            try source.read(day, for: context) { piece in
                let key = Key(
                    tenant: day.tenant?.name,
                    labels: piece.labels,
                    external: piece.externalLabels
                )
                exemplars += piece.exemplars
                guard !piece.samples.isEmpty else { return }
                #expect(piece.samples.count(in: day.range) == piece.samples.count)
                var memory = SampleColumns()
                var merge = SampleMerge(emptying: &memory)
                for samples in [series[key] ?? SampleColumns(), piece.samples] {
                    merge.add { $0.append(samples) }
                }
                series[key] = merge.columns
            }
        }
        for event in events {
            switch event {
            case .note(let text): notes.append(text)
            case .failure(let text): failures.append(text)
            case .metadata(let entry): metadata.append(entry)
            case .progress(let fraction): #expect((0...1).contains(fraction))
            }
        }
    }

    /// A line like `tenant name{external} 10 20` for each series, with the times of its floats; sorted.
    var lines: [String] {
        series.map { key, samples in
            let name = key.labels.name + (key.external.isEmpty ? "" : "\(key.external)")
            return ([key.tenant, name].compactMap(\.self) + samples.timestamps.map(String.init))
                .joined(separator: " ")
        }.sorted()
    }
}

/// A folder for the files of a server, which is removed with this object.
final class ServerFolder {
    let url = URL.temporaryDirectory.appending(path: "engram-folder-\(UUID())")

    init() throws {
        try FileManager.default.createDirectory(at: url, withIntermediateDirectories: true)
    }

    deinit { try? FileManager.default.removeItem(at: url) }

    subscript(path: String) -> URL { url.appending(path: path) }

    /// Writes a block with one series.
    @discardableResult
    func block(
        _ number: Int,
        in path: String = "",
        _ name: String = "up",
        _ times: [Int64],
        meta: String = ""
    ) throws -> URL {
        try MadeUpBlock([.init([("__name__", name)], times.map { .init(at: $0, 1) })])
            .write(number, to: self[path], meta: meta)
    }

    func write(_ path: String, _ bytes: [UInt8] = []) throws {
        let file = self[path]
        try FileManager.default.createDirectory(
            at: file.deletingLastPathComponent(),
            withIntermediateDirectories: true
        )
        try Data(bytes).write(to: file)
    }

    func remove(_ path: String) throws { try FileManager.default.removeItem(at: self[path]) }
}
