internal import JSONCoding
package import MetricsModel
internal import PromQL

/// Finds the days that have to be read.
extension ReadServer {
    /// One UTC day, or the part of it that is within the requested range.
    package struct Day: Sendable, Equatable {
        package var range: TimeRange
        /// An estimate of how much data the day has, relative to the other days; at least 1.
        package var work: Int
    }

    /// The days to read, oldest first, with warnings and notes for the user.
    package struct Plan: Sendable, Equatable {
        package var days: [Day] = []
        /// Warnings about samples that the server cannot return.
        package var warnings: [String] = []
        package var notes: [String] = []
    }

    static let dayLength: Int64 = 86_400_000
    /// The years 1 to 9999, which all servers can read.
    private static let allTimes = TimeRange(start: -62_135_596_800_000, end: 253_402_300_800_000)
    /// How far into the future samples are read from a server other than Engram, in milliseconds.
    private static let future: Int64 = 3_600_000

    /// The days of a range that may have samples.
    ///
    /// - Parameters:
    ///   - range: The time range to read. If it starts at `Int64.min`, the server is searched for its oldest samples.
    ///   - now: The current time in milliseconds since the Unix epoch.
    /// - Throws: ``ReadFailure``.
    package func plan(_ range: TimeRange, now: Int64) async throws -> Plan {
        var wanted = range.clamped(to: Self.allTimes)
        guard !wanted.isEmpty else { return Plan() }
        if isEngram, let plan = try await listedDays(wanted) { return plan }
        var plan = Plan()
        wanted.end = min(wanted.end, now + Self.future)
        if range.start == .min {
            wanted.start = try await oldestDay(before: wanted.end) * Self.dayLength
            plan.notes.append(
                "the oldest series that the server names are of \(CalendarDate.text(milliseconds: wanted.start).prefix(10)); "
                    + "give --start if it has older ones"
            )
        }
        let passed = (wanted.start % Self.dayLength + Self.dayLength) % Self.dayLength
        for start in stride(from: wanted.start - passed, to: wanted.end, by: Int(Self.dayLength)) {
            let day = TimeRange(start: start, end: start + Self.dayLength).clamped(to: wanted)
            if !day.isEmpty { plan.days.append(Day(range: day, work: 1)) }
        }
        return plan
    }

    /// - Returns: nil if the server is too old to have `status/days`, or if the access token is restricted to some of
    ///   the series.
    private func listedDays(_ range: TimeRange) async throws -> Plan? {
        let answer: JSON
        do {
            answer = try await json("status/days", Self.parameters(range))
        } catch let failure as ReadFailure where failure.status == 404 || failure.status == 403 {
            return nil
        }
        var days = try (answer["data"]?.elements ?? []).map { day in
            guard let start = day["start"]?.number.flatMap({ Int64(exactly: $0 * 1000) }),
                Self.allTimes.contains(start),
                let samples = day["samples"]?.number.flatMap({ Int(exactly: $0) })
            else { throw ReadFailure(.final, "the list of days is not valid") }
            let whole = TimeRange(start: start, end: start + Self.dayLength)
            return Day(range: whole.clamped(to: range), work: min(max(samples, 0), 1 << 40))
        }.filter { !$0.range.isEmpty }
        // The counts omit samples that are still in ingesters, so a day with a count of 0 may have samples. Use the
        // mean count of all days for such a day.
        let mean = days.reduce(0) { $0 + $1.work } / max(days.count, 1)
        for index in days.indices where days[index].work == 0 { days[index].work = max(mean, 1) }
        return Plan(days: days, warnings: answer["warnings"]?.strings ?? [])
    }

    /// Returns the first day that has series, as a number of days since the Unix epoch; it is found by binary search.
    private func oldestDay(before end: Int64) async throws -> Int64 {
        func fail(_ reason: String) -> ReadFailure {
            ReadFailure(.final, "cannot find the oldest sample of \(url): \(reason); give --start")
        }
        var (low, high) = (Int64(0), max(end - 1, 0) / Self.dayLength)
        do {
            guard try await hasSeries(through: high) else { throw fail("it names no series") }
            guard try await !hasSeries(through: low) else {
                throw fail("it names series for any time")
            }
            while high - low > 1 {
                let middle = (low + high) / 2
                if try await hasSeries(through: middle) { high = middle } else { low = middle }
            }
        } catch let failure as ReadFailure where failure.status != nil {
            throw fail(failure.description)
        }
        return high
    }

    /// Whether the server has any series on or before the given day.
    ///
    /// The check first asks for the range from 1970 to the end of that day. If the request exceeds a limit of the
    /// server, the check tries the last 28 days of the range, then the last 6 days, and finally the given day alone.
    private func hasSeries(through day: Int64) async throws -> Bool {
        let end = (day + 1) * Self.dayLength
        var starts = [0, day - 27, day - 5, day][...]
        while true {
            // Start at 1 s or later, because Cortex queries only its ingesters if the start time is 0 or less.
            let range = TimeRange(start: max(1000, starts.removeFirst() * Self.dayLength), end: end)
            do {
                let names = try await json("labels", Self.parameters(range))["data"]
                return !(names?.elements ?? []).isEmpty
            } catch let failure as ReadFailure where failure.kind != .final && !starts.isEmpty {
                continue
            }
        }
    }
}

extension TimeRange {
    func clamped(to other: TimeRange) -> TimeRange {
        TimeRange(start: max(start, other.start), end: min(end, other.end))
    }
}
