internal import MetricsModel

/// The fast path that appends series without parsing their labels.
extension DecodedWriteRequest {
    /// The number of series by which the columns grow at a time.
    private static let seriesAtATime = 256

    /// Appends up to `seriesAtATime` series, stopping at a limit or at a field that is not a ``ScrapedSeries``.
    ///
    /// Labels are hashed immediately, while they are still in the CPU cache; a whole body does not fit into the cache.
    ///
    /// - Returns: Whether any series was appended.
    mutating func appendAssumed(
        _ reader: inout WireReader,
        in body: UnsafeRawBufferPointer,
        limits: WriteRequestLimits
    ) -> Bool {
        var sampleEnd = timestamps.count
        var position = reader.position
        let room = min(
            Self.seriesAtATime,
            limits.maximumSeries - rows.count,
            limits.maximumSamples - sampleEnd
        )
        guard let seed = limits.lookupSeed, room > 0, ScrapedSeries(at: position, in: body) != nil
        else { return false }
        hasAssumedLabels = true
        completeFingerprints(seed, in: body)
        rows.append(addingCapacity: room) { rows in
            fingerprints.append(addingCapacity: room) { fingerprints in
                timestamps.append(addingCapacity: room) { timestamps in
                    values.append(addingCapacity: room) { values in
                        while !rows.isFull, let series = ScrapedSeries(at: position, in: body) {
                            position = series.end
                            sampleEnd += 1
                            rows.append(Row(labels: series.labels, sampleEnd: sampleEnd))
                            timestamps.append(series.timestamp)
                            values.append(series.value)
                            let key = UnsafeRawBufferPointer(rebasing: body[series.labels])
                            fingerprints.append(Fingerprint(seed: seed, key: key))
                        }
                    }
                }
            }
        }
        reader.move(to: position)
        return true
    }

    /// Computes the fingerprints of the rows that have none yet.
    ///
    /// The fast path hashes each row that it appends, but the field-by-field parser does not.
    mutating func completeFingerprints(_ seed: TenantSeed, in body: UnsafeRawBufferPointer) {
        for row in fingerprints.count..<rows.count {
            fingerprints.append(withKey(ofRow: row, in: body) { Fingerprint(seed: seed, key: $0) })
        }
    }

    /// Whether the label bytes of a row contain no protobuf fields other than labels.
    func hasOnlyLabels(row: Int, in body: UnsafeRawBufferPointer) -> Bool {
        withKey(ofRow: row, in: body) { key in
            guard var reader = WireReader(key) else { return true }
            do throws(WireError) {
                while !reader.isAtEnd {
                    let (field, type) = try reader.tag()
                    guard field == 1, type == WireReader.WireType.lengthDelimited else {
                        return false
                    }
                    reader.move(to: try reader.lengthDelimitedEnd())
                }
                return true
            } catch {
                return false
            }
        }
    }
}

extension DecodedWriteRequest.Row {
    fileprivate init(labels: Range<Int>, sampleEnd: Int) {
        self.init(
            keyOffset: UInt32(truncatingIfNeeded: labels.lowerBound),
            keySize: UInt32(truncatingIfNeeded: labels.count),
            sampleEnd: UInt32(truncatingIfNeeded: sampleEnd),
            histogramCount: 0,
            isNormalised: false
        )
    }
}
