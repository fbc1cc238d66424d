package import RemoteWrite

/// The size of a request in data points, which OTLP counts, and in samples, which the distributor counts.
package struct OTLPCounts: Sendable, Equatable {
    /// All data points of the request.
    package internal(set) var dataPoints = 0
    /// The number of data points that could not be translated.
    package internal(set) var refusedPoints = 0
    /// The samples that were made of the others; `target_info` is not among them.
    package internal(set) var samples = 0
    /// The first thing that was dropped although no data point is lost with it, such as an exemplar.
    package internal(set) var warning: String?
    /// A point of each of the first resources; none of them is a delta.
    package internal(set) var senders: [SenderSample] = []

    /// The number for `rejected_data_points`.
    ///
    /// It is exact if all samples are refused, or none but the ``refusedPoints``, or if each point is one sample.
    /// Otherwise it is their share of the points, rounded up.
    ///
    /// - Parameter refusedSamples: All that the distributor has refused, including the ``refusedPoints``.
    package func rejectedPoints(refusedSamples: Int) -> Int {
        let refused = min(refusedSamples - refusedPoints, samples)
        guard refused > 0 else { return refusedPoints }
        let translated = dataPoints - refusedPoints
        return refusedPoints + (refused * translated + samples - 1) / samples
    }
}
