package import MetricsModel

/// Removes empty series without waiting for them to become idle, and frees their memory.
extension Head {
    /// The series that have no samples in memory.
    ///
    /// - Parameter numbers: Only series with these numbers are returned.
    package func emptySeries(in numbers: Range<Int>) -> [SeriesReference] {
        var found: [SeriesReference] = []
        for number in numbers.clamped(to: seriesNumbers) where isEmpty(UInt32(number)) {
            found.append(SeriesReference(number: UInt32(number)))
        }
        return found
    }

    /// The timestamp of the newest sample that a series has or had, ms; `Int64.min` if it never had one.
    package func newestTime(of series: SeriesReference) -> Int64 {
        records[series.number].pointee.newest
    }

    /// Removes a series if it exists and has no samples in memory.
    package mutating func removeIfEmpty(_ fingerprint: Fingerprint) {
        if let number = find(fingerprint), isEmpty(number) { remove(number) }
    }

    /// Whether a series of a metric is in memory.
    package func hasSeries(ofMetric metric: String) -> Bool {
        guard let name = labelIndex.name(Labels.metricName),
            let pair = labelIndex.pair(name: name, value: metric)
        else { return false }
        var isFound = false
        labelIndex.pairs.visitSerials(with: pair) { serial in
            isFound = isFound || labelIndex.number(of: serial) != nil
            return !isFound
        }
        return isFound
    }

    /// Whether the record with this number is in use, and its series has no samples in memory.
    func isEmpty(_ number: UInt32) -> Bool {
        let record = records[number]
        let flags = record.pointee.flags
        return flags.contains(.live) && record.pointee.sampleCount == 0
            && record.pointee.chunks == CellArena.none && !flags.contains(.outOfOrder)
            && (!flags.contains(.others) || others[number]?.isEmpty != false)
    }

    /// How often ``compactSeries(moved:)`` has renumbered the series.
    package var renumberingCount: UInt64 { counts.compactions }

    /// Whether ``compactSeries(moved:)`` would free records now.
    package var canCompactSeries: Bool {
        !isCutting && cuts.isEmpty && records.count > records.pageCapacity
            && freeNumbers.count >= records.count / 3
    }

    /// Renumbers the series without gaps, and frees the unused records.
    ///
    /// The method does nothing unless the records take more than one page, and at least a third of them are unused. It
    /// also does nothing while a cut is pending or being freed, because a cut lists its series by number. References to
    /// series that were moved are no longer valid, and the log has to define these series again.
    ///
    /// - Parameter moved: Called with the old and the new reference of each series that is moved.
    package mutating func compactSeries(
        moved: (_ old: SeriesReference, _ new: SeriesReference) -> Void = { _, _ in }
    ) {
        guard canCompactSeries else { return }
        let count = seriesCount
        var gaps = freeNumbers.filter { $0 < count }
        for number in UInt32(count)..<UInt32(records.count)
        where records[number].pointee.flags.contains(.live) {
            let gap = gaps.removeLast()
            move(number, to: gap)
            moved(SeriesReference(number: number), SeriesReference(number: gap))
        }
        records.truncate(to: count)
        latestStarts.truncate(to: min(count, latestStarts.count))
        freeNumbers = []
        fingerprints = FingerprintIndex()
        for number in 0..<UInt32(count) {
            fingerprints.insert(records[number].pointee.fingerprint, number: number)
        }
        lookup = SampleLookup()
        counts.compactions += 1
    }

    private mutating func move(_ number: UInt32, to gap: UInt32) {
        var record = records[number].pointee
        record.introducedSegment = 0
        records[gap].pointee = record
        if number < latestStarts.count { setLatestStart(latestStarts[number].pointee, of: gap) }
        labelIndex.setNumber(gap, of: record.serial)
        if let samples = outOfOrder.removeValue(forKey: number) { outOfOrder[gap] = samples }
        if let samples = others.removeValue(forKey: number) { others[gap] = samples }
    }
}
