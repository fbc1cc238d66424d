import Synchronization

/// The samples that were sent for one tenant, and which of them were acknowledged.
///
/// Each request has one sample of each series, with a timestamp that is fixed by the request's number. So repeating a
/// request changes nothing.
final class SampleBook: Sendable {
    static let seriesCount = 20
    /// Milliseconds between requests.
    static let step: Int64 = 500

    /// The state of one request.
    enum Fate: UInt8, Comparable {
        case unsent
        /// Sent, and perhaps stored.
        case sent
        case acknowledged

        static func < (left: Fate, right: Fate) -> Bool { left.rawValue < right.rawValue }
    }

    let tenant: String
    /// The time of request 0, in milliseconds since the Unix epoch.
    let start: Int64
    private let fates = Mutex<[Fate]>([])

    init(tenant: String, start: Int64) {
        self.tenant = tenant
        self.start = start
    }

    static let selector = "chaos"

    func time(of request: Int) -> Int64 { start + Int64(request) * Self.step }

    /// The request whose samples have this timestamp; nil if there is none.
    func request(at time: Int64) -> Int? {
        guard time >= start, (time - start) % Self.step == 0 else { return nil }
        return Int((time - start) / Self.step)
    }

    /// The value of a sample.
    ///
    /// It is the same in each attempt, and sums of values are exact.
    static func value(series: Int, request: Int) -> Double { Double(request * 64 + series) }

    func note(_ request: Int, _ fate: Fate) {
        fates.withLock { fates in
            while fates.count <= request { fates.append(.unsent) }
            fates[request] = max(fates[request], fate)
        }
    }

    /// The number of requests that were sent.
    var count: Int { fates.withLock { $0.count } }

    var acknowledgedCount: Int { fates.withLock { $0.count { $0 == .acknowledged } } }

    /// The states of some requests.
    func fates(of requests: ClosedRange<Int>) -> [Fate] {
        fates.withLock { fates in
            requests.map { fates.indices.contains($0) ? fates[$0] : .unsent }
        }
    }

    /// The highest request number up to which all requests are acknowledged; -1 if request 0 is not acknowledged.
    var settled: Int {
        fates.withLock { ($0.firstIndex { $0 != .acknowledged } ?? $0.count) - 1 }
    }
}
