package import MetricsModel

/// One sample of a request with the identity of its sender, used to detect series that have several senders.
package struct SenderSample: Sendable, Equatable {
    package var labels: Labels
    /// Milliseconds since the Unix epoch.
    package var time: Int64
    /// The start timestamp; 0 if the series is not cumulative.
    package var start: Int64
    /// The OTLP resource attributes of the sender, encoded like a series key but not sorted.
    package var attributes: [UInt8] = []
    /// The index of the period for which this series was picked; nil if the series is picked in every period.
    ///
    /// Only a few series of each OTLP resource are picked to be checked for several senders. Half of the picks never
    /// change. The other half changes with each period, which lasts a few minutes.
    package var period: Int64?

    package init(labels: Labels, time: Int64, start: Int64) {
        (self.labels, self.time, self.start) = (labels, time, start)
    }
}
