internal import MetricsModel

extension ChunkView {
    /// Appends the chunk's values to `values`, and a key that identifies its timestamps to `times`.
    ///
    /// Two chunks have equal keys only if they have the same timestamps.
    ///
    /// - Returns: false, with nothing appended, if the chunk does not consist of plain floats.
    public func decodeValues(
        maximumCount: Int,
        into values: inout [Double],
        _ times: inout [UInt8]
    ) throws(ChunkError) -> Bool {
        switch kind {
        case .floats:
            let columns = try columns(maximumCount: maximumCount)
            try ValueColumn.decode(
                bytes.span.extracting(columns.values),
                count: count,
                into: &values
            )
            let timestamps = UnsafeBufferPointer(rebasing: bytes[columns.timestamps])
            append(UnsafeRawBufferPointer(timestamps), to: &times)
            return true
        case .stream:
            // Timestamps and values of an open chunk can only be decoded together.
            var timestamps: [Int64] = []
            try decode(maximumCount: maximumCount, appendingTo: &timestamps, &values)
            timestamps.withUnsafeBytes { append($0, to: &times) }
            return true
        default: return false
        }
    }

    /// Appends the key of the timestamps: the chunk's kind, time range and count, then the size and bytes of
    /// `timestamps`.
    private func append(_ timestamps: UnsafeRawBufferPointer, to times: inout [UInt8]) {
        let fields = (Int64(bytes[0]), minTime, maxTime, Int64(count), Int64(timestamps.count))
        withUnsafeBytes(of: fields) { times.append(contentsOf: $0) }
        times.append(contentsOf: timestamps)
    }
}
