internal import MetricsModel

/// Counts the refusals of a request, describes the first refusal for the client, and keeps a few examples for
/// ``DiscardLog``.
struct RefusalTally: Sendable {
    /// A refused series.
    struct Example: Sendable {
        var reason: DiscardReason
        var fault: String
        var series: String
        var count: Int
    }

    /// The first refusal, with its series and reason; nil if there is none.
    private(set) var first: String?
    private(set) var counts: [DiscardReason: Int] = [:]
    /// Some of the refused series; a series appears at most once per reason.
    ///
    /// Each reason has at least one example, unless ``add(silently:count:)`` counted its first refusal.
    private(set) var examples: [Example] = []
    /// The number of refusals whose description was built.
    private var describedCount = 0

    /// The maximum length in bytes of a series' labels in the message to the client.
    static let quotedLength = 300
    /// The maximum length in bytes of a series' labels in an example.
    static let describedLength = 1000
    /// The maximum number of examples per request; the first one of each reason is kept beyond this number.
    private static let maximumExamples = 16
    /// The maximum number of refusals per request for which a description is built, while looking for distinct
    /// examples.
    private static let maximumDescribed = 64

    /// - Parameters:
    ///   - count: The number of samples, histograms, exemplars or metadata entries that were refused.
    ///   - describe: Returns the fault and the series as texts; called only for some refusals.
    mutating func add(
        _ reason: DiscardReason,
        count: Int,
        describe: () -> (fault: String, series: String)
    ) {
        guard count > 0 else { return }
        let isFirst = note(reason, count)
        guard isFirst || wantsExamples else { return }
        let (fault, series) = describe()
        if first == nil {
            let quoted = ShortText.prefix(of: series, bytes: Self.quotedLength)
            first = "\(fault) (\(reason.rawValue)), series \(quoted)"
        }
        keep(Example(reason: reason, fault: fault, series: series, count: count))
    }

    /// Counts refusals that do not concern a single series.
    mutating func add(_ reason: DiscardReason, count: Int, fault: @autoclosure () -> String) {
        guard count > 0 else { return }
        let isFirst = note(reason, count)
        guard isFirst || wantsExamples else { return }
        let fault = fault()
        if first == nil { first = "\(fault) (\(reason.rawValue))" }
        keep(Example(reason: reason, fault: fault, series: "", count: count))
    }

    /// Counts samples without describing them, because the client did nothing wrong.
    mutating func add(silently reason: DiscardReason, count: Int) {
        guard count > 0 else { return }
        counts[reason, default: 0] += count
    }

    /// Counts samples that are dropped through no fault of the client, and keeps an example.
    mutating func add(
        quietly reason: DiscardReason,
        count: Int,
        describe: () -> (fault: String, series: String)
    ) {
        guard count > 0 else { return }
        let isFirst = note(reason, count)
        guard isFirst || wantsExamples else { return }
        let (fault, series) = describe()
        keep(Example(reason: reason, fault: fault, series: series, count: count))
    }

    /// Counts refusals; returns whether they are the first of their reason.
    private mutating func note(_ reason: DiscardReason, _ count: Int) -> Bool {
        let before = counts[reason, default: 0]
        counts[reason] = before + count
        return before == 0
    }

    private var wantsExamples: Bool {
        examples.count < Self.maximumExamples && describedCount < Self.maximumDescribed
    }

    private mutating func keep(_ example: Example) {
        describedCount += 1
        let known = examples.firstIndex {
            $0.reason == example.reason && ByteString($0.series) == ByteString(example.series)
        }
        if let known {
            examples[known].count += example.count
        } else {
            examples.append(example)
        }
    }

    /// The number of samples, exemplars or metadata entries that were refused, for any reason.
    var total: Int { counts.values.reduce(0, +) }

    /// The message for the client, which has the first refusal and then the count of each reason.
    ///
    /// It is shorter than 1024 bytes, because Prometheus logs no more of a response than that.
    func message(received: Int) -> String? {
        guard let first else { return nil }
        let reasons = counts.sorted { ($1.value, $0.key.rawValue) < ($0.value, $1.key.rawValue) }
            .map { "\($0.key.rawValue) \($0.value)" }.joined(separator: ", ")
        let summary = "; refused \(total) of \(received), the rest is stored: "
        return ShortText.prefix(
            of: ShortText.prefix(of: first, bytes: 600) + summary + reasons,
            bytes: 1000
        )
    }
}
