internal import MetricsModel

/// The temporary file of a ``SampleSpill``.
///
/// Each write appends an extent (a contiguous byte range) for each day that has new pieces. An extent begins with the
/// byte range of the day's previous extent, so a day's extents form a linked list. Only the range of each day's last
/// extent is kept in memory.
struct SpilledDays {
    /// The error that the samples are spread over too many days.
    struct TooManyDays: Error, CustomStringConvertible {
        var description: String {
            "the source has samples on more than \(maximumDays) days; check the unit of its timestamps"
        }
    }

    private struct Day {
        /// The encoded pieces that the next write appends as an extent.
        var pending: [UInt8] = []
        var last = 0..<0
        var size = 0
        /// A hash of all pieces of the day, from which its ``SourceDay/version`` is made.
        var version = Fingerprint(high: 0, low: 0)
        var leftOut = ImportCounts()
    }

    private let file: TemporaryFile
    private var days: [Int64: Day] = [:]

    static let maximumDays = 100_000
    private static let headerSize = 16

    init(file: TemporaryFile) { self.file = file }

    /// Adds samples, which may belong to different days and be in any order.
    mutating func add(
        _ labels: Labels,
        _ samples: inout SampleColumns,
        _ exemplars: [Exemplar]
    ) throws {
        if !samples.isStorable || !samples.isInOrder {
            samples.removeUnstorable { days[Self.day($0), default: Day()].leftOut.invalid += 1 }
            samples.putInOrder { days[Self.day($0), default: Day()].leftOut.repeated += 1 }
        }
        var byDay = Dictionary(grouping: exemplars) { Self.day($0.timestamp) }
        var next = samples.firstTime(notBefore: .min)
        while let time = next {
            let number = Self.day(time)
            let range = SourceDay.range(of: number)
            let part = samples.part(in: range)
            add(labels, part, byDay.removeValue(forKey: number) ?? [], to: number)
            next = range.end == .max ? nil : samples.firstTime(notBefore: range.end)
        }
        for (number, exemplars) in byDay { add(labels, SampleColumns(), exemplars, to: number) }
        guard days.count <= Self.maximumDays else { throw TooManyDays() }
    }

    /// Appends the pending pieces of each day to the file.
    mutating func write() throws {
        let seed = TenantSeed(.anonymous)
        for number in Array(days.keys) {
            guard var day = days[number], !day.pending.isEmpty else { continue }
            var header: [UInt8] = []
            header.appendFixed(day.last.lowerBound)
            header.appendFixed(day.last.upperBound)
            let start = file.size
            try file.append(header)
            try file.append(day.pending)
            day.last = start..<file.size
            day.size += day.pending.count
            let hash = day.pending.withUnsafeBytes { Fingerprint(seed: seed, key: $0) }
            day.version = [day.version, hash].withUnsafeBytes { Fingerprint(seed: seed, key: $0) }
            day.pending = []
            days[number] = day
        }
    }

    func list(tenant: TenantID?) -> [SourceDay] {
        days.sorted { $0.key < $1.key }.map { number, day in
            let version = "\(day.version.high) \(day.version.low) \(day.leftOut.invalid)"
            return SourceDay(tenant: tenant, number: number, work: day.size, version: version)
        }
    }

    func read(
        _ number: Int64,
        for context: ImportContext,
        into receive: (SourceSeries) throws -> Void
    ) throws {
        guard let day = days[number] else { return }
        context.leftOut.add(day.leftOut)
        var series = SourceSeries(labels: .empty, samples: SampleColumns())
        var done = 0
        for extent in try extents(endingWith: day.last) {
            var reader = PieceReader(file, extent, bufferSize: 1 << 18)
            while let piece = try reader.next() {
                series.labels = piece.labels
                series.samples.removeAll()
                series.exemplars = []
                try piece.decode(into: &series.samples, &series.exemplars)
                try receive(series)
            }
            done += extent.count
            context.progress(Double(done) / Double(day.size))
        }
    }

    private mutating func add(
        _ labels: Labels,
        _ samples: SampleColumns,
        _ exemplars: [Exemplar],
        to number: Int64
    ) {
        let storable = exemplars.filter(\.isStorable)
        if storable.count < exemplars.count {
            days[number, default: Day()].leftOut.lostExemplars += exemplars.count - storable.count
        }
        SeriesPiece(labels: labels, samples: samples, exemplars: storable)
            .append(to: &days[number, default: Day()].pending)
    }

    /// The byte ranges of a day's pieces, in the order in which they were written.
    private func extents(endingWith last: Range<Int>) throws -> [Range<Int>] {
        var extents: [Range<Int>] = []
        var extent = last
        while !extent.isEmpty {
            extents.append(extent.dropFirst(Self.headerSize))
            var header: [UInt8] = []
            try file.read(extent.prefix(Self.headerSize), into: &header)
            extent = header.withUnsafeBytes {
                $0.loadUnaligned(as: Int.self)..<$0.loadUnaligned(fromByteOffset: 8, as: Int.self)
            }
        }
        return extents.reversed()
    }

    private static func day(_ time: Int64) -> Int64 { SourceDay.number(containing: time) }
}
