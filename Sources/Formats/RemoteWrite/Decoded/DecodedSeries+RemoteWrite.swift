package import MetricsModel

/// Decoding of remote-write requests, which leaves the labels in the received buffer when possible.
extension DecodedSeries {
    /// Whether the labels of some series were hashed without being parsed; see ``confirmLabels(ofRows:limits:)``.
    package var hasAssumedLabels: Bool { columns.hasAssumedLabels }

    /// The hash of each row's label bytes as they were received; valid only if ``hasAssumedLabels`` is true.
    package var receivedFingerprints: [Fingerprint] { columns.fingerprints }

    /// Checks that the label bytes of `rows` contain no protobuf fields other than labels.
    ///
    /// The decoder's fast path hashes label bytes without parsing them, and assumes that they contain only labels. If
    /// that is not true of one of `rows`, this method reads the whole request again, field by field. The caller need
    /// not pass a row whose fingerprint matches an existing series, because its label bytes equal that series' key.
    ///
    /// - Parameter limits: The limits that the request was read with.
    /// - Returns: Whether the request was read again, in which case all rows may have changed.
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
        try decode(message, as: .one, limits)
        return true
    }

    /// - Parameter message: The bytes of ``received``.
    mutating func decode(
        _ message: UnsafeRawBufferPointer,
        as version: WriteVersion,
        _ limits: WriteRequestLimits
    ) throws(WriteRequestError) {
        do throws(WireError) {
            switch version {
            case .one: try WriteRequestScanner.scan(message, limits: limits, into: &columns)
            case .two: try SymbolRequestScanner.scan(message, limits: limits, into: &columns)
            }
            messages = try DecodedMessages(columns, in: message, limits: limits)
        } catch {
            switch error.problem {
            case .tooManySeries, .tooManySamples, .tooManySymbols, .keysTooLarge, .bodyTooLarge:
                throw .tooLarge(error.problem.description)
            default:
                throw .malformed(error.description)
            }
        }
        try messages.check(limits)
    }
}
