public import MetricsModel

/// Label names and values.
extension Head {
    /// Begins a search for the label names of all series that match.
    public func searchLabelNames(_ matchers: [LabelMatcher], _ range: TimeRange) -> LabelSearch {
        labelSearch(nil, matchers, range)
    }

    /// Begins a search for the values of a label in all series that match; nil if no series has the label.
    public func searchLabelValues(
        _ name: String,
        _ matchers: [LabelMatcher],
        _ range: TimeRange
    ) -> LabelSearch? {
        labelIndex.name(name).map { labelSearch($0, matchers, range) }
    }

    public func isCurrent(_ search: LabelSearch) -> Bool { isCurrent(search.series) }

    /// Continues a search.
    ///
    /// - Parameter limit: About how many series to look at.
    /// - Returns: Whether there is more to do.
    public func continueSearch(_ search: inout LabelSearch, limit: Int) -> Bool {
        if let next = search.next {
            search.next = probe(&search, from: next, limit: limit)
            if search.next == nil, !search.undecided.isEmpty {
                // Probing could not decide for some names or values whether they have samples in the range, so all
                // series are searched. The newest series come first, because they are the most likely to have recent
                // samples.
                search.series = self.search([], search.series.range).reversed
            }
        } else {
            findInSeries(&search, limit: limit)
        }
        return search.next != nil || !search.series.isFinished
    }

    /// The names or values found so far, in no particular order.
    public func strings(of search: LabelSearch) -> [String] {
        strings(of: search, from: 0, size: .max).strings
    }

    /// Copies about `size` bytes of the names or values found.
    ///
    /// - Returns: The copied strings, and the index `next` to pass as `start` in the next call. The index is nil if no
    ///   strings remain.
    package func strings(
        of search: LabelSearch,
        from start: Int,
        size: Int
    ) -> (strings: [String], next: Int?) {
        let names = labelIndex.pairs.names
        let pairs = search.name.map { names[Int($0)].pairs }
        var strings: [String] = []
        var left = size
        for index in start..<search.isFound.count where search.isFound[index] {
            guard left > 0 else { return (strings, index) }
            let value = pairs.map { labelIndex.pairs.pairs[Int($0[index])].value }
            let string = labelIndex.symbols.string(value ?? names[index].symbol)
            left -= string.sizeWhileSorted
            strings.append(string)
        }
        return (strings, nil)
    }

    /// An upper bound on the size of any series key, in bytes.
    package var largestKeySize: Int { labelIndex.largestKeySize }

    // MARK: All at once

    /// Label names of the series that match and have samples in a time range, in the order of their bytes.
    public func labelNames(_ matchers: [LabelMatcher], _ range: TimeRange) -> [String] {
        var search = searchLabelNames(matchers, range)
        while continueSearch(&search, limit: .max) {}
        return strings(of: search).sortedByBytes()
    }

    /// Values of a label in the series that match and have samples in a time range, in the order of their
    /// bytes.
    public func labelValues(
        _ name: String,
        _ matchers: [LabelMatcher],
        _ range: TimeRange
    ) -> [String] {
        guard var search = searchLabelValues(name, matchers, range) else { return [] }
        while continueSearch(&search, limit: .max) {}
        return strings(of: search).sortedByBytes()
    }

    // MARK: Searching

    private func labelSearch(
        _ name: UInt32?,
        _ matchers: [LabelMatcher],
        _ range: TimeRange
    ) -> LabelSearch {
        guard matchers.isEmpty, mayHaveSamples(in: range) else {
            return LabelSearch(name: name, series: search(matchers, range))
        }
        return LabelSearch(name: name, series: emptySearch(range), next: 0)
    }

    /// Probes each label name or value from index `start` on, by checking whether a few of its series have samples in
    /// the range.
    ///
    /// - Returns: The index from which to continue after about `limit` series were checked; nil at the end.
    private func probe(_ search: inout LabelSearch, from start: Int, limit: Int) -> Int? {
        guard let name = search.name else { return probeNames(&search, from: start, limit: limit) }
        let pairs = labelIndex.pairs.names[Int(name)].pairs
        search.isFound += repeatElement(false, count: max(0, pairs.count - search.isFound.count))
        var left = limit
        let distance = 12
        for index in start..<max(pairs.count, start) {
            guard left > 0 else { return index }
            if index + distance < pairs.count { prefetchLatest(pairs[index + distance]) }
            switch usedSeries(pairs[index...index], in: search.series.range, &left) {
            case .found(let serial):
                search.isFound[index] = true
                search.note(sampleTime: knownSampleTime(of: serial, in: search.series.range))
            case .none: break
            case .undecided:
                search.undecided.append(index)
                search.note(sampleTime: nil)
            }
        }
        return nil
    }

    /// Like ``probe(_:from:limit:)``, but for label names: when a series has samples, all its label names are marked as
    /// found.
    private func probeNames(_ search: inout LabelSearch, from start: Int, limit: Int) -> Int? {
        let names = labelIndex.pairs.names
        search.isFound += repeatElement(false, count: max(0, names.count - search.isFound.count))
        var left = limit
        for index in start..<max(names.count, start) where !search.isFound[index] {
            guard left > 0 else { return index }
            switch usedSeries(names[index].pairs[...], in: search.series.range, &left) {
            case .found(let serial):
                for own in labelIndex.names(of: serial) { search.isFound[Int(own)] = true }
                search.note(sampleTime: knownSampleTime(of: serial, in: search.series.range))
            case .none: break
            case .undecided:
                search.undecided.append(index)
                search.note(sampleTime: nil)
            }
        }
        search.undecided.removeAll { search.isFound[$0] }
        return nil
    }

    /// Prefetches the record of the newest series that has a label pair, because probing looks at that series first.
    private func prefetchLatest(_ pair: UInt32) {
        let serial = labelIndex.pairs.latestSerial(with: pair)
        if let number = serial.flatMap({ labelIndex.number(of: $0) }) { records.prefetch(number) }
    }

    /// The result of probing some series for samples in the time range.
    private enum Use {
        /// A series has samples; the value is its serial.
        case found(UInt32)
        case none
        /// None of the probed series has samples, but some series were not probed.
        case undecided
    }

    /// Looks for a series that has one of the given label pairs and has samples in the range.
    ///
    /// - Parameter left: The number of series that the caller may still look at; it is reduced by the number looked at
    ///   here.
    private func usedSeries(
        _ pairs: ArraySlice<UInt32>,
        in range: TimeRange,
        _ left: inout Int
    ) -> Use {
        // The newest series is the most likely one to have recent samples.
        if pairs.count > 1, let pair = pairs.last {
            left -= 1
            let serial = labelIndex.pairs.latestSerial(with: pair)
            if let serial, isUsed(serial, in: range) { return .found(serial) }
        }
        let areAllAsked = areFew(pairs)
        // If there are many label pairs, pick pairs evenly from the whole list, because the first pairs may all belong
        // to series without samples in the time range.
        let step = areAllAsked ? 1 : max(1, pairs.count / LabelSearch.probedPairs)
        let perPair = LabelSearch.probeCount / max(1, min(pairs.count, LabelSearch.probedPairs))
        let limit = areAllAsked ? Int.max : perPair
        for index in stride(from: pairs.startIndex, to: pairs.endIndex, by: step) {
            let pair = pairs[index]
            var asked = 1
            guard var used = labelIndex.pairs.latestSerial(with: pair) else { continue }
            var isFound = isUsed(used, in: range)
            if !isFound {
                labelIndex.pairs.visitSerials(with: pair) { serial in
                    asked += 1
                    used = serial
                    isFound = isUsed(serial, in: range)
                    return !isFound && asked < limit
                }
            }
            left -= asked
            if isFound { return .found(used) }
        }
        return areAllAsked ? .none : .undecided
    }

    /// The timestamp of one of the series' samples in the range, found without decoding any chunk.
    ///
    /// It is nil if the series was removed, or if none of its chunks begins or ends in the range.
    private func knownSampleTime(of serial: UInt32, in range: TimeRange) -> Int64? {
        guard let number = labelIndex.number(of: serial) else { return nil }
        let record = records[number]
        if record.pointee.sampleCount > 0 {
            if range.contains(record.pointee.newest) { return record.pointee.newest }
            if range.contains(record.pointee.firstTimestamp) {
                return record.pointee.firstTimestamp
            }
        }
        var time: Int64?
        _ = hasChunk(number, from: range.start) { _, header in
            time = [header.maxTime, header.minTime].first(where: range.contains)
            return time != nil
        }
        return time
    }

    private func isUsed(_ serial: UInt32, in range: TimeRange) -> Bool {
        labelIndex.number(of: serial).map { hasSamples($0, in: range) } ?? false
    }

    /// Whether so few series have the given label pairs that probing can check all of these series.
    private func areFew(_ pairs: ArraySlice<UInt32>) -> Bool {
        var count = 0
        for pair in pairs {
            count += labelIndex.pairs.serialCount(with: pair)
            if count > LabelSearch.fewSeries { return false }
        }
        return true
    }

    /// Looks at the search's next `limit` candidates, and marks the label names or values of the matching series as
    /// found.
    private func findInSeries(_ search: inout LabelSearch, limit: Int) {
        let names = labelIndex.pairs.names
        let count = search.name.map { names[Int($0)].pairs.count } ?? names.count
        var isFound = search.isFound
        search.isFound = []
        if let name = search.name {
            labelIndex.shapes.findPositions(of: name, into: &search.positions)
        }
        let positions = search.positions
        isFound += repeatElement(false, count: max(0, count - isFound.count))
        let (range, name) = (search.series.range, search.name)
        visit(&search.series, limit: limit) { serial, number in
            // If a series adds no new name or value, there is no need to check it for samples.
            if name != nil {
                guard let place = labelIndex.place(of: serial, at: positions), !isFound[Int(place)],
                    hasSamples(number, in: range)
                else { return }
                isFound[Int(place)] = true
            } else {
                let own = labelIndex.names(of: serial)
                guard own.contains(where: { !isFound[Int($0)] }), hasSamples(number, in: range)
                else { return }
                for name in own { isFound[Int(name)] = true }
            }
        }
        search.isFound = isFound
        guard !search.undecided.isEmpty else { return }
        search.undecided.removeAll { isFound[$0] }
        // Stop once all names or values that probing left undecided are found: the remaining series cannot add any.
        if search.undecided.isEmpty { search.series.finish() }
    }
}
