package import MetricsModel

/// A source of historical samples, which are imported one UTC day of one tenant at a time.
///
/// A source only reads the data. The ``Importer`` then selects, relabels, checks, sorts, merges and stores it. A single
/// task calls the methods of a source, one after the other.
package protocol ImportSource: AnyObject {
    /// A phrase that completes the message "SOURCE is …", such as `a data directory of Prometheus with 12 blocks`.
    var description: String { get }

    /// Returns the days that may have selected samples, in any order and without duplicates.
    ///
    /// The importer calls this method only once. A source that cannot be read by day reads everything here, into a
    /// ``SampleSpill``.
    ///
    /// - Throws: If nothing can be imported. The description of the error is shown.
    func days(for context: ImportContext) async throws -> [SourceDay]

    /// Passes the series of a day to `receive`, and reports the progress to the context.
    ///
    /// Series may come in any order and several times, even with the same samples. Samples outside the day are ignored.
    /// The importer reads days in order of tenant and time, and may skip some days.
    ///
    /// - Throws: Any error that `receive` throws, or an error if the day cannot be read. Nothing of the day is stored
    ///   then, and the import continues with the next day. To skip only a damaged part of the day, call
    ///   ``ImportContext/fail(_:)`` instead of throwing.
    func read(
        _ day: SourceDay,
        for context: ImportContext,
        into receive: (SourceSeries) throws -> Void
    ) async throws
}

/// One UTC day of one tenant in a source.
package struct SourceDay: Sendable, Hashable {
    /// The tenant of the day; nil if the source has no tenants.
    package var tenant: TenantID?
    /// The number of days since 1970-01-01; negative for days before that date.
    package var number: Int64
    /// How much there is to read compared with the other days, in any unit, such as bytes.
    package var work: Int
    /// A string that changes whenever the day's content changes, such as the IDs of its blocks.
    ///
    /// It is nil if the source cannot provide one. A day that was already imported with the same version is not read
    /// again.
    package var version: String?

    package static let milliseconds: Int64 = 86_400_000

    package init(tenant: TenantID? = nil, number: Int64, work: Int, version: String?) {
        self.tenant = tenant
        self.number = number
        self.work = work
        self.version = version
    }

    /// The number of the day that contains a time.
    package static func number(containing time: Int64) -> Int64 {
        time / milliseconds - (time % milliseconds < 0 ? 1 : 0)
    }

    /// The start and end of the day in milliseconds since the Unix epoch, clamped to the range of `Int64`.
    package var range: TimeRange { Self.range(of: number) }

    static func range(of number: Int64) -> TimeRange {
        let start = number.multipliedReportingOverflow(by: milliseconds)
        let end = (number + 1).multipliedReportingOverflow(by: milliseconds)
        return TimeRange(
            start: start.overflow ? .min : start.partialValue,
            end: end.overflow ? .max : end.partialValue
        )
    }
}

/// Some samples of one series, as a source has them.
///
/// The importer validates the labels, samples and exemplars, and counts what it omits.
package struct SourceSeries: Sendable {
    package var labels: Labels
    /// The labels that identify the server that collected the series, like Thanos' external labels.
    ///
    /// An external label replaces a label of the same name in ``labels``.
    package var externalLabels: Labels
    /// The samples, preferably in time order.
    ///
    /// If samples have the same timestamp, the first one received is kept.
    package var samples: SampleColumns
    /// The exemplars, in any order.
    ///
    /// An exemplar is stored only if the series has a sample on the same day. That sample may be in another
    /// ``SourceSeries``.
    package var exemplars: [Exemplar]

    package init(
        labels: Labels,
        externalLabels: Labels = .empty,
        samples: SampleColumns,
        exemplars: [Exemplar] = []
    ) {
        self.labels = labels
        self.externalLabels = externalLabels
        self.samples = samples
        self.exemplars = exemplars
    }
}
