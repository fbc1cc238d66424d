package import MetricsModel

/// Reads remote write: a snappy block with a message of version 1.0 or 2.0.
public struct RemoteWriteReader: WriteRequestReader {
    private let version: WriteVersion

    public init(_ version: WriteVersion) { self.version = version }

    public func decompressedSize(
        of body: UnsafeRawBufferPointer,
        limits: WriteRequestLimits
    ) throws(WriteRequestError) -> Int {
        let size: Int
        do throws(SnappyError) {
            size = try SnappyBlock.declaredSize(of: body)
        } catch {
            throw .malformed(error.description)
        }
        let limit = limits.maximumBodySize
        guard size <= limit else {
            throw .tooLarge(SnappyError.tooLarge(declared: size, limit: limit).description)
        }
        return size
    }

    public func read(
        _ body: UnsafeRawBufferPointer,
        limits: WriteRequestLimits,
        into series: inout DecodedSeries
    ) throws(WriteRequestError) {
        do throws(SnappyError) {
            let limit = limits.maximumBodySize
            try SnappyBlock.decompress(body, limit: limit, into: &series.received)
        } catch {
            throw .malformed(error.description)
        }
        try series.decode(version, limits)
    }
}

extension DecodedSeries {
    /// Whether the labels of some series were not read; see ``confirmLabels(ofRows:limits:)``.
    package var hasAssumedLabels: Bool { columns.hasAssumedLabels }

    /// The hash of each row's label bytes as they were received, if ``hasAssumedLabels``.
    package var receivedFingerprints: [Fingerprint] { columns.fingerprints }

    /// Checks that the label bytes of some rows are labels and nothing else.
    ///
    /// A series whose fingerprint is known needs no check. If a row has other fields among its labels, the whole request
    /// is read again, field by field.
    ///
    /// - Parameter limits: Those that the request was read with.
    /// - Returns: Whether it was read again; all rows may then be others.
    package mutating func confirmLabels(
        ofRows rows: [Int],
        limits: WriteRequestLimits
    ) throws(WriteRequestError) -> Bool {
        let message = received.bytes
        guard !rows.allSatisfy({ columns.hasOnlyLabels(row: $0, in: message) }) else {
            return false
        }
        var limits = limits
        limits.lookupSeed = nil
        try decode(.one, limits)
        return true
    }

    /// Decodes the message in ``received``.
    fileprivate mutating func decode(
        _ version: WriteVersion,
        _ limits: WriteRequestLimits
    ) throws(WriteRequestError) {
        let message = received.bytes
        do throws(WireError) {
            switch version {
            case .one: try WriteRequestScanner.scan(message, limits: limits, into: &columns)
            case .two: try SymbolRequestScanner.scan(message, limits: limits, into: &columns)
            }
            messages = try DecodedMessages(columns, in: message)
        } catch {
            switch error.problem {
            case .tooManySeries, .tooManySamples, .tooManySymbols, .keysTooLarge, .bodyTooLarge:
                throw .tooLarge(error.problem.description)
            default:
                throw .malformed(error.description)
            }
        }
    }
}
