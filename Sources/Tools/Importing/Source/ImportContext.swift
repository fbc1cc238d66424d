package import MetricsModel

/// The request to an import source, and the receiver of everything that it reports besides series.
package final class ImportContext {
    /// An event that a source reports.
    package enum Event: Sendable, Equatable {
        case progress(Double)
        case note(String)
        case failure(String)
        case metadata(MetricMetadata)
    }

    /// The only tenant that is wanted of a source with tenants; nil for all.
    package let tenant: TenantID?
    /// The wanted times.
    ///
    /// The importer cuts off other samples, so a source uses this only to save work.
    package let range: TimeRange
    /// A series is wanted if it matches one of these with its external labels, or if there are none.
    ///
    /// The importer checks this too.
    package let selectors: [[LabelMatcher]]
    /// A folder for temporary files.
    package let temporaryDirectory: String
    /// Counts of the data of the current day that a ``SampleSpill`` has skipped.
    var leftOut = ImportCounts()
    private let receive: (Event) -> Void

    package init(
        tenant: TenantID? = nil,
        range: TimeRange = .all,
        selectors: [[LabelMatcher]] = [],
        temporaryDirectory: String,
        receive: @escaping (Event) -> Void
    ) {
        self.tenant = tenant
        self.range = range
        self.selectors = selectors
        self.temporaryDirectory = temporaryDirectory
        self.receive = receive
    }

    /// Reports how much of the current call of the source is done, from 0 to 1.
    package func progress(_ fraction: Double) { receive(.progress(fraction)) }

    /// Tells the user something that is not a failure.
    ///
    /// The same text is shown once.
    package func note(_ text: String) { receive(.note(text)) }

    /// Reports damaged data that is skipped, with its location and the reason.
    ///
    /// The import continues, and ends with a status other than 0. The same text is shown once, and only the first
    /// ones are shown at all.
    package func fail(_ text: String) { receive(.failure(text)) }

    /// Adds metadata of a metric: while a day is read, for that day; before, for all days.
    package func add(_ metadata: MetricMetadata) { receive(.metadata(metadata)) }
}
