public import MetricsModel

/// Methods that fill a request item by item, for a ``WriteFormat`` or for code that produces its own samples.
extension DecodedSeries {
    /// Adds a series, or throws if that would exceed the request's limits; the samples may be in any order.
    public mutating func append(
        _ labels: Labels,
        _ samples: SampleColumns,
        limits: WriteRequestLimits = WriteRequestLimits()
    ) throws(WriteRequestError) {
        guard samples.hasEqualColumns else {
            throw .malformed("the timestamps and values of \(labels) differ in number")
        }
        try check(limits, addingKeySize: labels.key.count, samples: samples.count)
        let first = columns.timestamps.count
        let starts = samples.startTimestamps
        for (index, timestamp) in samples.timestamps.enumerated() {
            let start = starts.isEmpty ? 0 : starts[index]
            columns.appendStart(DecodedWriteRequest.start(start, at: timestamp))
            columns.timestamps.append(timestamp)
            columns.values.append(samples.values[index])
        }
        if !columns.startTimestamps.isEmpty { columns.padStarts() }
        if zip(samples.timestamps, samples.timestamps.dropFirst()).contains(where: >) {
            columns.sortSamples(from: first)
        }
        messages.append(samples.histograms, areObserved: limits.isFromClient)
        labels.key.withUnsafeBytes {
            appendRow(key: $0, histogramCount: samples.histograms.timestamps.count)
        }
    }

    /// Adds a series with one float, without allocating.
    ///
    /// - Parameters:
    ///   - key: The labels, encoded as in remote write 1.0. Processing is fastest if the labels are sorted and none has
    ///     an empty value.
    ///   - start: The start timestamp in milliseconds; 0 if unknown.
    package mutating func append(
        key: UnsafeRawBufferPointer,
        timestamp: Int64,
        value: Double,
        start: Int64 = 0,
        limits: WriteRequestLimits
    ) throws(WriteRequestError) {
        try check(limits, addingKeySize: key.count, samples: 1)
        columns.appendStart(DecodedWriteRequest.start(start, at: timestamp))
        columns.timestamps.append(timestamp)
        columns.values.append(value)
        appendRow(key: key, histogramCount: 0)
    }

    /// Adds a series with one native histogram; a histogram that cannot be stored is refused later.
    package mutating func append(
        key: UnsafeRawBufferPointer,
        timestamp: Int64,
        histogram: Histogram,
        start: Int64 = 0,
        limits: WriteRequestLimits
    ) throws(WriteRequestError) {
        try check(limits, addingKeySize: key.count, samples: 1)
        messages.append(histogram, at: timestamp, start: start, isObserved: limits.isFromClient)
        appendRow(key: key, histogramCount: 1)
    }

    /// Adds an exemplar to the series that was appended last; an exemplar that cannot be stored is refused later.
    package mutating func append(_ exemplar: Exemplar, limits: WriteRequestLimits) {
        precondition(!rows.isEmpty, "an exemplar without a series")
        messages.exemplarCount += 1
        guard messages.exemplars.count < limits.maximumExemplars else { return }
        let content = Result { () throws(ExemplarFault) in
            try ExemplarMessage(
                labels: exemplar.labels.key,
                timestamp: exemplar.timestamp,
                value: exemplar.value
            ).exemplar
        }
        messages.exemplars.append(DecodedExemplar(row: rows.count - 1, content: content))
    }

    /// Adds the metadata of a metric; an entry that cannot be stored is refused later.
    package mutating func append(_ entry: MetricMetadata, limits: WriteRequestLimits) {
        messages.metadataCount += 1
        guard messages.metadata.count < limits.maximumMetadata else {
            messages.droppedMetadataCount += 1
            return
        }
        messages.metadata.append(MetadataFault(in: entry).map { .failure($0) } ?? .success(entry))
    }

    /// Refuses samples that cannot be read; the rest of the request is stored.
    ///
    /// - Parameter reason: Why the samples are refused. The text must name their location, such as a line. Only the
    ///   first reason of a request is reported to the client.
    package mutating func refuse(samples count: Int, because reason: @autoclosure () -> String) {
        messages.unreadable = UnreadableSamples(
            count: (messages.unreadable?.count ?? 0) + count,
            firstReason: messages.unreadable?.firstReason ?? reason()
        )
    }

    /// The samples reported to ``refuse(samples:because:)``; nil if it was not called.
    package var unreadable: UnreadableSamples? { messages.unreadable }

    /// Ends the row whose samples were appended last.
    mutating func appendRow(key: UnsafeRawBufferPointer, histogramCount: Int) {
        let offset = columns.bodySize + columns.sideSize
        columns.sideBuffer.append(contentsOf: key)
        columns.rows.append(
            Row(
                keyOffset: UInt32(offset),
                keySize: UInt32(key.count),
                sampleEnd: UInt32(columns.timestamps.count),
                histogramCount: UInt32(histogramCount),
                isNormalised: true
            )
        )
    }

    private func check(
        _ limits: WriteRequestLimits,
        addingKeySize keySize: Int,
        samples: Int
    ) throws(WriteRequestError) {
        try messages.check(limits)
        let problem: WireError.Problem
        if rows.count >= limits.maximumSeries {
            problem = .tooManySeries(limit: limits.maximumSeries)
        } else if samples > limits.maximumSamples - sampleCount {
            problem = .tooManySamples(limit: limits.maximumSamples)
        } else {
            return try checkKeys(limits, adding: keySize)
        }
        throw .tooLarge(problem.description)
    }

    /// Throws if `size` more bytes of series keys would exceed the limit of a request.
    package func checkKeys(_ limits: WriteRequestLimits, adding size: Int) throws(WriteRequestError)
    {
        guard size > limits.maximumKeyBytes - sideSize else { return }
        throw .tooLarge(WireError.Problem.keysTooLarge(limit: limits.maximumKeyBytes).description)
    }
}

extension SampleColumns {
    /// Whether the columns have matching lengths; a column of start timestamps may also be empty.
    fileprivate var hasEqualColumns: Bool {
        let histogramCount = histograms.timestamps.count
        return values.count == timestamps.count && histograms.values.count == histogramCount
            && (startTimestamps.isEmpty || startTimestamps.count == timestamps.count)
            && (histograms.startTimestamps.isEmpty
                || histograms.startTimestamps.count == histogramCount)
    }
}

extension MetadataFault {
    /// Finds the reason why a metadata entry cannot be stored; nil if it can.
    fileprivate init?(in entry: MetricMetadata) {
        let limit = MetricMetadata.maximumTextSize
        if entry.name.isEmpty {
            self = .nameMissing
        } else if entry.name.utf8.count > limit {
            self = .nameTooLong(size: entry.name.utf8.count)
        } else if entry.help.utf8.count > limit {
            self = .helpTooLong(size: entry.help.utf8.count)
        } else if entry.unit.utf8.count > limit {
            self = .unitTooLong(size: entry.unit.utf8.count)
        } else {
            return nil
        }
    }
}
