/// Describes what a query needs from a selector, to decide whether summaries can replace the selector's samples.
///
/// A summary keeps some samples of a series, and statistics about the omitted ones; see `docs/design/summaries.md`.
package struct SummaryUse: Sendable, Hashable {
    /// The window boundaries (edges) of one expression at all of its steps, in milliseconds.
    package struct Edges: Sendable, Hashable {
        let firstEnd: Int64
        /// The time between steps; 0 if all steps look at the same time.
        let step: Int64
        let count: Int
        /// The length of a window in milliseconds; nil if only the newest sample is needed.
        let windowLength: Int64?

        /// Returns nil if the times are outside the range that summaries support.
        package init?(firstEnd: Int64, lastEnd: Int64, count: Int, windowLength: Int64?) {
            guard count > 0, firstEnd <= lastEnd,
                [firstEnd, lastEnd, windowLength ?? 0].allSatisfy(SummarySlot.times.contains)
            else { return nil }
            self.firstEnd = firstEnd
            step = count > 1 ? (lastEnd - firstEnd) / Int64(count - 1) : 0
            self.count = step == 0 ? 1 : count
            self.windowLength = windowLength
        }

        /// Whether a test holds for all window edges in `first..<last`.
        ///
        /// - Parameter test: Gets the time of an edge, and whether the edge is the start of a window rather than its
        ///   end.
        fileprivate func all(
            from first: Int64,
            to last: Int64,
            _ test: (Int64, Bool) -> Bool
        ) -> Bool {
            func all(before length: Int64, areStarts: Bool) -> Bool {
                let start = firstEnd - length
                var number = step == 0 || start >= first ? 0 : (first - start - 1) / step + 1
                while number < count, start + number * step < last {
                    let edge = start + number * step
                    if edge >= first, !test(edge, areStarts) { return false }
                    number += 1
                }
                return true
            }
            return all(before: 0, areStarts: false)
                && windowLength.map { all(before: $0, areStarts: true) } ?? true
        }
    }

    /// The information that expressions need beyond the first and the last sample of each window.
    package struct Needs: OptionSet, Sendable, Hashable {
        package let rawValue: UInt8

        package init(rawValue: UInt8) { self.rawValue = rawValue }

        /// The sample before each counter reset; see ``SummaryFact/counter``.
        package static let resets = Needs(rawValue: 1)
        /// The second-to-last sample of each window, which `irate` and `idelta` need.
        package static let pairs = Needs(rawValue: 2)
        /// The sum of the omitted samples, which `sum_over_time` and `avg_over_time` need.
        ///
        /// The option affects reads that ask for ``SummaryFact/nothing``, as these two functions do. Such a read
        /// replaces each run of omitted samples by one sample that holds their sum. It omits a run only if the sum is
        /// exact in any order of addition.
        package static let sums = Needs(rawValue: 4)
        /// The start timestamps; with this option, samples are omitted only where the start timestamp does not change.
        package static let starts = Needs(rawValue: 8)
        /// The samples on both sides of each gap that is longer than ``SummaryUse/longestPause``.
        package static let pauses = Needs(rawValue: 16)
    }

    /// The longest gap between two samples, in milliseconds, that a summary for ``Needs/pauses`` may hide.
    package static let longestPause: Int64 = 900_000

    package var edges: [Edges]
    package var needs: Needs

    package init(edges: [Edges], needs: Needs) {
        self.edges = edges
        self.needs = needs
    }

    /// The window edges in `first..<last`, ascending; nil if there are more than `limit`.
    package func times(from first: Int64, to last: Int64, limit: Int) -> [Int64]? {
        guard limit >= 0, SummarySlot.times.contains(first), SummarySlot.times.contains(last) else {
            return nil
        }
        var times: Set<Int64> = []
        let areFew = edges.allSatisfy {
            $0.all(from: first, to: last) { time, _ in
                !times.insert(time).inserted || times.count <= limit
            }
        }
        return areFew ? times.sorted() : nil
    }

    /// The longest ``SummarySlot`` whose summaries can replace the samples between the times `first` and `last`.
    ///
    /// Summaries with shorter slots can then replace these samples too. Returns nil if no slot length suits the query.
    package func longestSlot(from first: Int64, to last: Int64) -> SummarySlot? {
        guard needs.isDisjoint(with: [.sums, .starts]), SummarySlot.times.contains(first),
            SummarySlot.times.contains(last)
        else {
            return nil
        }
        return SummarySlot.allCases.last { slot in
            edges.allSatisfy {
                $0.all(from: first, to: last) { time, isStart in
                    slot.end(of: time) - time <= (isStart ? SummarySlot.margin : 0)
                }
            }
        }
    }
}

/// The length of the slots into which a summary divides time; the raw value is this length in hours.
///
/// A slot ends at a multiple of its length. The summary keeps the first and last sample of each slot, and all samples
/// of the slot's last minute.
package enum SummarySlot: UInt8, Sendable, CaseIterable {
    case hour = 1
    case sixHours = 6
    case day = 24

    /// How many milliseconds before the end of a slot a query window may start and still use the slot's summary.
    ///
    /// This allows for Grafana's `$__rate_interval`, which exceeds the step by one scrape interval.
    package static let margin: Int64 = 60_000
    /// The range of timestamps that summaries support, in milliseconds; adding a few such timestamps cannot overflow.
    package static let times: ClosedRange<Int64> = -(1 << 60)...(1 << 60)

    /// The last millisecond of the slot that contains a time.
    package func end(of time: Int64) -> Int64 {
        let length = Int64(rawValue) * 3_600_000
        return time + (length - time % length) % length
    }
}
