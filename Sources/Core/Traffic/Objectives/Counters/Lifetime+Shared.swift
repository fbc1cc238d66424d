internal import MetricsModel

/// Compares the times of two series that are scraped together, such as the total and a bucket of a histogram.
extension Lifetime {
    var sampled: Coverage {
        Coverage(runs.map { $0.lowerBound - margin...$0.upperBound + margin })
    }

    /// The time span of each run of samples.
    ///
    /// Each span starts 1 ms before the run's first sample, because a span excludes its start.
    var scrapedSpans: [ClosedRange<Int64>] { runs.map { $0.lowerBound - 1...$0.upperBound } }

    /// Returns the times at which both series have samples.
    ///
    /// If one series begins or returns while the other continues, the first sample of the new or returning series is
    /// excluded, because that sample may hold older events.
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

    /// Returns the short gaps in which this series was gone while `other` was scraped, as during a rolled-back release.
    ///
    /// Only gaps with a staleness marker or a counter reset count. In other gaps the samples were merely lost, and the
    /// next sample includes their events.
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
