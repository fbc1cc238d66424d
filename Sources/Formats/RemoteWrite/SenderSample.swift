package import MetricsModel

/// One sample of a request with the identity of its sender, used to detect series that have several senders.
package struct SenderSample: Sendable, Equatable {
    package var labels: Labels
    /// Milliseconds since the Unix epoch.
    package var time: Int64
    /// The start timestamp; 0 if the series is not cumulative.
    package var start: Int64
    /// The attributes of the resource in the form of a series key, but in the order sent.
    package var attributes: [UInt8] = []
    /// The index of the sampling period in which this series was picked for the check; nil if it is always picked.
    ///
    /// Only a few series of each resource are checked for having several senders. Half of these series are always the
    /// same, and the other half is picked anew in each period.
    package var period: Int64?

    package init(labels: Labels, time: Int64, start: Int64) {
        (self.labels, self.time, self.start) = (labels, time, start)
    }
}
