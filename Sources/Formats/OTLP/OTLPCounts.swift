package import RemoteWrite

/// The size of a request, both in data points (the unit of OTLP) and in samples (the unit of the distributor).
package struct OTLPCounts: Sendable, Equatable {
    /// All data points of the request.
    package internal(set) var dataPoints = 0
    /// The number of data points that could not be translated.
    package internal(set) var refusedPoints = 0
    /// The number of samples made from the translated points, excluding `target_info`.
    package internal(set) var samples = 0
    /// The first warning of the translation.
    ///
    /// A warning reports a problem that does not lose a data point, such as a dropped exemplar.
    package internal(set) var warning: String?
    /// A few non-delta points from each of the request's first resources.
    ///
    /// They are used to detect series to which several senders write.
    package internal(set) var senders: [SenderSample] = []

    /// Returns the number for the response field `rejected_data_points`.
    ///
    /// The number is exact in three cases: all samples are refused, only the ``refusedPoints`` are refused, or each
    /// point is one sample. Otherwise it is estimated from the fraction of refused samples, rounded up.
    ///
    /// - Parameter refusedSamples: The number of samples that the distributor has refused, including the
    ///   ``refusedPoints``.
    package func rejectedPoints(refusedSamples: Int) -> Int {
        let refused = min(refusedSamples - refusedPoints, samples)
        guard refused > 0 else { return refusedPoints }
        let translated = dataPoints - refusedPoints
        return refusedPoints + (refused * translated + samples - 1) / samples
    }
}
