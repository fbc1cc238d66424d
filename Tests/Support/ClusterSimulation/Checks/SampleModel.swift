/// Every sample that was sent for one tenant, and whether it was acknowledged or deleted.
///
/// Decides whether an answer is right.
///
/// Times of the run are microseconds since its start.
struct SampleModel {
    /// One sample that was sent.
    struct Sent {
        var value: Double
        /// When a distributor acknowledged it; nil if none did.
        var acknowledgedAt: Int64?
        /// When the first deletion that matches it was requested.
        var deletionAskedAt: Int64?
        /// When the client learned that such a deletion was committed.
        var deletedAt: Int64?
        /// The latest time at which a query may start and still return the second value sent for this timestamp.
        ///
        /// The second value is the negation of `value`. This property is nil if no second value was sent.
        var secondValueUntil: Int64?
    }

    /// One dictionary for each series, by timestamp.
    private(set) var series: [[Int64: Sent]]

    init(seriesCount: Int) { series = Array(repeating: [:], count: seriesCount) }

    /// Number of distinct samples that were sent.
    var count: Int { series.reduce(0) { $0 + $1.count } }

    var acknowledgedCount: Int {
        series.reduce(0) { $0 + $1.values.count { $0.acknowledgedAt != nil } }
    }

    mutating func noteSent(_ number: Int, _ timestamp: Int64, _ value: Double) {
        if series[number][timestamp] == nil { series[number][timestamp] = Sent(value: value) }
    }

    mutating func noteAcknowledged(_ number: Int, _ timestamp: Int64, at time: Int64) {
        guard series[number][timestamp]?.acknowledgedAt == nil else { return }
        series[number][timestamp]?.acknowledgedAt = time
    }

    mutating func noteSecondValue(_ number: Int, _ timestamp: Int64, until time: Int64) {
        series[number][timestamp]?.secondValueUntil = time
    }

    mutating func noteDeletion(_ number: Int, _ range: Range<Int64>, askedAt time: Int64) {
        for timestamp in series[number].keys where range.contains(timestamp) {
            if series[number][timestamp]?.deletionAskedAt == nil {
                series[number][timestamp]?.deletionAskedAt = time
            }
        }
    }

    mutating func noteDeleted(_ number: Int, _ range: Range<Int64>, at time: Int64) {
        for timestamp in series[number].keys where range.contains(timestamp) {
            if series[number][timestamp]?.deletedAt == nil {
                series[number][timestamp]?.deletedAt = time
            }
        }
    }

    /// Allows deleted samples to reappear if their deletion may have been committed after `time`.
    mutating func doubtDeletions(since time: Int64) {
        for number in series.indices {
            for (timestamp, sample) in series[number] where sample.deletedAt ?? .min >= time {
                series[number][timestamp]?.deletedAt = nil
            }
        }
    }

    /// What is wrong with an answer.
    struct Fault {
        var text: String
        /// Timestamps of the samples that it concerns.
        var timestamps: [Int64]
    }

    /// A query, and what its answer must reflect.
    struct Question {
        /// The queried range, in milliseconds since the Unix epoch.
        var times: Range<Int64>
        /// When the query began.
        var start: Int64
        /// When its answer came.
        var end: Int64
        /// The answer must reflect deletions that were committed by then.
        var deletionsKnownAt: Int64
        /// Whether acknowledged samples may be missing.
        var mayLack: Bool
        /// The time ranges in which samples may be missing, because the answer has a data loss warning.
        var lost: [Range<Int64>] = []
    }

    /// The smallest and the largest number of samples of a series that a correct answer may count.
    func sampleCounts(series number: Int, for question: Question) -> ClosedRange<Int> {
        let possible = series[number].count { timestamp, sample in
            question.times.contains(timestamp)
                && sample.deletedAt ?? .max > question.deletionsKnownAt
        }
        return required(series: number, by: question).count...possible
    }

    /// The timestamps that an answer must have, in any order.
    private func required(series number: Int, by question: Question) -> [Int64] {
        guard !question.mayLack else { return [] }
        return series[number].filter { timestamp, sample in
            question.times.contains(timestamp) && sample.acknowledgedAt ?? .max <= question.start
                && !question.lost.contains { $0.contains(timestamp) }
                && sample.deletionAskedAt ?? .max > question.end
        }.map(\.key)
    }

    /// What is wrong with an answer; nil if nothing is.
    func fault(
        of answer: [(timestamp: Int64, value: Double)],
        series number: Int,
        to question: Question
    ) -> Fault? {
        let sent = series[number]
        var found: Set<Int64> = []
        for (index, sample) in answer.enumerated() {
            func fault(_ what: String) -> Fault {
                Fault(
                    text: "sample \(sample.timestamp)=\(sample.value) of series \(number) \(what)",
                    timestamps: [sample.timestamp]
                )
            }
            if index > 0, answer[index - 1].timestamp >= sample.timestamp {
                return fault("comes twice or out of order")
            }
            guard let expected = sent[sample.timestamp], abs(expected.value) == abs(sample.value)
            else {
                return fault("was never sent")
            }
            if expected.value != sample.value, expected.secondValueUntil ?? .min < question.start {
                return fault("was refused")
            }
            if let deletedAt = expected.deletedAt, deletedAt <= question.deletionsKnownAt {
                return fault("is found after it was deleted")
            }
            found.insert(sample.timestamp)
        }
        let lacking = required(series: number, by: question).filter { !found.contains($0) }.sorted()
        guard let first = lacking.first, let last = lacking.last else { return nil }
        return Fault(
            text: "\(lacking.count) acknowledged samples of series \(number) are missing, "
                + "from \(first) to \(last), of \(sent.count)",
            timestamps: lacking
        )
    }
}
