internal import MetricsModel
internal import PromQL

/// Counts the windows of ``Objective/shortIndicators``, except those that are too short for the scrape interval.
struct ShortWindows {
    /// The event counts, keyed by the window length in milliseconds.
    private(set) var counts: [Int64: EventCounts] = [:]
    /// A warning that names the longest window that is too short for the scrape interval; nil if there is no such
    /// window.
    private(set) var warning: String?

    /// The fewest scrapes that a window must span: `rate` needs two samples, and the newest may not have arrived yet.
    private static let minimumScrapes: Int64 = 3

    init(of objective: Objective, at time: Int64, from storage: any TrafficStorage) async throws {
        let indicators = objective.shortIndicators.sorted { $0.key < $1.key }
        guard case .queries(let queries) = indicators.first?.value.source else { return }
        let interval = try await Self.scrapeInterval(of: queries, at: time, from: storage)
        for (length, indicator) in indicators {
            guard length >= Self.minimumScrapes * interval else {
                warning =
                    "The window \(DurationText.text(milliseconds: length)) is too short for a sample every "
                    + "\(DurationText.text(milliseconds: interval)), so it has the burn rate of five minutes."
                continue
            }
            counts[length] = try await indicator.countRecent(
                in: Slots(edges: [time - Recording.interval, time]),
                isSliding: true,
                from: storage
            )
        }
    }

    /// The longest scrape interval of the series that the queries read with a short range, rounded to whole seconds.
    ///
    /// The interval of a series is the median distance of its recent samples, which a failed scrape does not change.
    ///
    /// - Returns: Milliseconds; 0 if no series has two recent samples.
    private static func scrapeInterval(
        of queries: QueryIndicator,
        at time: Int64,
        from storage: any TrafficStorage
    ) async throws -> Int64 {
        var (longest, distances, seen) = (Int64(0), [Int64](), Set<[LabelMatcher]>())
        for input in queries.inputs where input.reach - input.offset < Recording.interval {
            for source in input.sources where seen.insert(source).inserted {
                let text = "\(source.selectorText)[11m]"
                let plan = try QueryPlan(
                    expression: try Parser.parse(text, features: .standard),
                    text: text,
                    parameters: QueryParameters(time: time - input.offset)
                )
                guard
                    case .matrix(let matrix) = try await storage.evaluate(
                        plan,
                        memory: storage.memory
                    ).value
                else { continue }
                for series in matrix {
                    let times =
                        series.timestamps.isEmpty ? series.histograms.timestamps : series.timestamps
                    guard times.count > 1 else { continue }
                    distances.removeAll(keepingCapacity: true)
                    for index in 1..<times.count {
                        distances.append(times[index] - times[index - 1])
                    }
                    distances.sort()
                    longest = max(longest, distances[(distances.count - 1) / 2])
                }
            }
        }
        return (longest + 500).roundedDown(to: 1000)
    }
}
