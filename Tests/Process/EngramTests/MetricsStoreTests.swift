import Engram
import Foundation
import Testing

/// The store inside a program, with nothing but the public module.
@Suite struct MetricsStoreTests {
    private let now = MetricsStore.now
    private let kitchen: Labels = ["__name__": "temperature", "room": "kitchen"]

    private func withFolder(_ body: (String) async throws -> Void) async throws {
        let folder = FileManager.default.temporaryDirectory.appending(path: "engram-\(UUID())").path
        defer { try? FileManager.default.removeItem(atPath: folder) }
        try await body(folder + "/not/yet/there")
    }

    private func withStore(_ body: (MetricsStore) async throws -> Void) async throws {
        try await withFolder { folder in
            let store = try await MetricsStore(directory: folder)
            try await body(store)
            try await store.close()
        }
    }

    private func values(_ result: QueryResult) -> [Double] {
        switch result.value {
        case .matrix(let series): series.flatMap(\.values)
        case .vector(let elements):
            elements.compactMap { if case .float(let value) = $0.value { value } else { nil } }
        case .scalar, .string: []
        }
    }

    @Test func `samples are there after the folder is opened again`() async throws {
        try await withFolder { folder in
            for round in 1...3 {
                let store = try await MetricsStore(directory: folder)
                try await store.write(
                    kitchen,
                    value: Double(round),
                    at: now - 4000 + Int64(round) * 1000
                )
                let result = try await store.query("temperature[1m]", at: now)
                #expect(values(result) == (1...round).map(Double.init))
                #expect(result.warnings.isEmpty)
                try await store.close()
            }
        }
    }

    @Test func `samples may be in any order, and tenants are apart`() async throws {
        try await withStore { store async throws in
            let samples = SampleColumns(
                timestamps: [now, now - 2000, now - 1000],
                values: [3, 1, 2]
            )
            let other = try TenantID("other")
            try await store.write([SampledSeries(labels: kitchen, samples: samples)], tenant: other)
            let steps = try await store.query(
                "temperature",
                from: now - 2000,
                to: now,
                step: .seconds(1),
                tenant: other
            )
            #expect(values(steps) == [1, 2, 3])
            #expect(values(try await store.query("temperature", at: now)).isEmpty)
        }
    }

    @Test func `refused samples are an error, and the others are stored`() async throws {
        try await withStore { store async throws in
            let samples = SampleColumns(timestamps: [now], values: [1])
            let error = await #expect(throws: MetricsStoreError.self) {
                try await store.write([
                    SampledSeries(labels: ["room": "nameless"], samples: samples),
                    SampledSeries(labels: kitchen, samples: samples),
                ])
            }
            #expect(
                error?.description.contains("refused 1 of 2") == true,
                "\(String(describing: error))"
            )
            #expect(values(try await store.query("temperature", at: now)) == [1])
        }
    }

    @Test func `columns of different lengths are refused`() async throws {
        try await withStore { store async throws in
            var samples = SampleColumns(timestamps: [now], values: [1])
            samples.timestamps.append(now + 1)
            let error = await #expect(throws: (any Error).self) {
                try await store.write([SampledSeries(labels: kitchen, samples: samples)])
            }
            #expect("\(String(describing: error))".contains("differ in number"))
        }
    }

    @Test(arguments: [
        (Int64(0), Int64(1000), Duration.zero), (0, 1000, .seconds(-1)),
        (0, 1000, .seconds(Int64.max)),
        (1000, 0, .seconds(1)), (.min, .max, .seconds(1)), (0, 1 << 40, .seconds(1)),
    ])
    func `a range that makes no sense is refused`(
        start: Int64,
        end: Int64,
        step: Duration
    ) async throws {
        try await withStore { store async throws in
            _ = await #expect(throws: QueryError.self) {
                try await store.query("1", from: start, to: end, step: step)
            }
        }
    }

    @Test(arguments: [
        Histogram(schema: 0, count: -1, sum: 1),
        Histogram(schema: 0, count: 1, sum: 1, positive: .init(indexes: [1], counts: [-1])),
        Histogram(schema: 0, zeroThreshold: .nan, count: 1, sum: 1),
        Histogram(
            schema: -53,
            count: 1,
            sum: 1,
            positive: .init(indexes: [7], counts: [1]),
            customBounds: [2, 1]
        ),
        Histogram(
            schema: -53,
            count: 1,
            sum: 1,
            positive: .init(indexes: [-1], counts: [1]),
            customBounds: [1]
        ),
    ])
    func `a histogram that remote write refuses is refused`(histogram: Histogram) async throws {
        try await withStore { store async throws in
            let valid = Histogram(
                schema: 0,
                count: 2,
                sum: 3,
                positive: .init(indexes: [1], counts: [2])
            )
            let histograms = HistogramColumns(
                timestamps: [now - 1, now],
                values: [valid, histogram]
            )
            let series = SampledSeries(
                labels: kitchen,
                samples: SampleColumns(histograms: histograms)
            )
            let error = await #expect(throws: MetricsStoreError.self) {
                try await store.write([series])
            }
            #expect(
                error?.description.contains("refused 1 of 2") == true,
                "\(String(describing: error))"
            )
            #expect(values(try await store.query("histogram_count(temperature)", at: now)) == [2])
        }
    }

    @Test(arguments: ["", "a\0b"])
    func `what is not a path is refused`(path: String) async {
        await #expect(throws: MetricsStoreError.invalidDirectory(path)) {
            try await MetricsStore(directory: path)
        }
    }

    /// Runs in a process of its own, because all tests of a process share the working directory.
    @Test func `a relative path keeps its meaning when the working directory changes`() async {
        await #expect(processExitsWith: .success) {
            let files = FileManager.default
            let root = files.temporaryDirectory.appending(path: "engram-\(UUID())").path
            defer { try? files.removeItem(atPath: root) }
            try files.createDirectory(
                atPath: root + "/other/file:m/wal",
                withIntermediateDirectories: true
            )
            try #require(files.changeCurrentDirectoryPath(root))
            let store = try await MetricsStore(directory: "file:m")
            try #require(files.changeCurrentDirectoryPath(root + "/other"))
            try await store.write(["__name__": "up"], value: 1)
            try await store.close()
            #expect(files.fileExists(atPath: root + "/file:m/engram.db"))
            #expect(
                try files.subpathsOfDirectory(atPath: root + "/other").sorted() == [
                    "file:m", "file:m/wal",
                ]
            )
        }
    }

    @Test func `a write beside closing is either stored or refused`() async throws {
        try await withFolder { folder in
            let store = try await MetricsStore(directory: folder)
            let written = try await withThrowingTaskGroup(of: Int.self) { group in
                for number in 0..<50 {
                    group.addTask { [now] in
                        do {
                            try await store.write(
                                ["__name__": "raced", "number": "\(number)"],
                                value: 1,
                                at: now
                            )
                            return 1
                        } catch MetricsStoreError.closed {
                            return 0
                        }
                    }
                }
                let first = try await group.next() ?? 0
                try await store.close()
                return try await group.reduce(first, +)
            }
            try await store.close()
            await #expect(throws: MetricsStoreError.closed) { try await store.query("1") }
            let again = try await MetricsStore(directory: folder)
            #expect(values(try await again.query("count(raced)", at: now)) == [Double(written)])
            try await again.close()
        }
    }
}
