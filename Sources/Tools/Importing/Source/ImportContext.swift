package import MetricsModel

/// Tells an import source what to read, and receives its progress, messages and metadata.
package final class ImportContext {
    /// An event that a source reports.
    package enum Event: Sendable, Equatable {
        case progress(Double)
        case note(String)
        case failure(String)
        case metadata(MetricMetadata)
    }

    /// The only tenant to read if the source has several; nil to read all of them.
    package let tenant: TenantID?
    /// The time range to import.
    ///
    /// The importer itself drops samples outside the range, so a source needs the range only to avoid unnecessary work.
    package let range: TimeRange
    /// The selectors of the series to import; an empty list selects all series.
    ///
    /// A series is wanted if its labels, including external labels, match any of the selectors. The importer also
    /// applies the selectors itself.
    package let selectors: [[LabelMatcher]]
    /// A folder for temporary files.
    package let temporaryDirectory: String
    /// The numbers of samples and exemplars of the current day that a ``SampleSpill`` has dropped.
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

    /// Reports the progress of the source method that is currently running, from 0 to 1.
    package func progress(_ fraction: Double) { receive(.progress(fraction)) }

    /// Tells the user something that is not a failure.
    ///
    /// The same text is shown once.
    package func note(_ text: String) { receive(.note(text)) }

    /// Reports damaged data that is skipped, with its location and the reason.
    ///
    /// The import continues, and ends with an exit status other than 0. The same text is shown once, and only a limited
    /// number of failures is shown at all.
    package func fail(_ text: String) { receive(.failure(text)) }

    /// Adds a metric's metadata to the day being read or, if no day has been read yet, to all days.
    package func add(_ metadata: MetricMetadata) { receive(.metadata(metadata)) }
}
