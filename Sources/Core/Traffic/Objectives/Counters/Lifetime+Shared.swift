internal import MetricsModel

/// Compares the times of two series that are scraped together, such as the total and a bucket of a histogram.
extension Lifetime {
    /// The tolerance for the time of a scrape, in milliseconds.
    private var margin: Int64 { (interval ?? Slots.minute) / 2 }

    /// The milliseconds by which the timestamps of one scrape may differ.
    ///
    /// Some OpenTelemetry SDKs read the clock again for each metric of an export.
    var timeTolerance: Int64 { min(1000, margin / 2) }

    var sampled: Coverage {
        Coverage(runs.map { $0.lowerBound - margin...$0.upperBound + margin })
    }

    /// Shortens a span that begins with a scrape to the times of its later scrapes.
    ///
    /// When missing samples arrive, the hour before them is not recorded again, so it would keep their warning.
    func scrapes(in span: ClosedRange<Int64>) -> ClosedRange<Int64> {
        min(span.lowerBound + (interval ?? 0) * 9 / 10, span.upperBound - 1)...span.upperBound
    }

    /// The times at which both series have samples.
    ///
    /// If one series begins or returns while the other continues, that sample is excluded, because it may hold older
    /// events.
    func shared(with other: Lifetime) -> Coverage {
        let absent = Coverage(absences(beside: other) + other.absences(beside: self))
        var shared = Coverage()
        for run in runs {
            let first = other.runs.partitioningIndex(where: {
                $0.upperBound >= run.lowerBound - margin
            })
            let overlapping = other.runs[first...].prefix {
                $0.lowerBound <= run.upperBound + margin
            }
            for second in overlapping {
                let (starts, ends) = (
                    Self.sorted(run.lowerBound, second.lowerBound),
                    Self.sorted(run.upperBound, second.upperBound)
                )
                let start =
                    starts.length <= margin ? starts.lowerBound - margin : starts.upperBound + 1
                let end = ends.length <= margin ? ends.upperBound + margin : ends.lowerBound
                guard start < end else { continue }
                for span in absent.gaps(within: start...end) { shared.add(span) }
            }
        }
        return shared
    }

    /// The short times in which this series was gone while the other one was scraped, as during a rolled-back release.
    ///
    /// Samples that are merely lost leave neither a staleness marker nor a reset, and the next sample has their events.
    private func absences(beside other: Lifetime) -> [ClosedRange<Int64>] {
        interruptions.filter { gap in
            !gap.isLong && (gap.hasMarker || gap.isReset) && pauses.contains(gap.middle)
                && other.pauses.length(within: gap.span) < gap.span.length - margin
        }.map { $0.span.lowerBound...$0.span.upperBound + 1 }
    }

    private static func sorted(_ left: Int64, _ right: Int64) -> ClosedRange<Int64> {
        min(left, right)...max(left, right)
    }
}
