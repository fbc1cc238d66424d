import MetricsModel
import RemoteWrite
package import TestSupport

/// Pushes distinct samples, and remembers which ones were acknowledged.
///
/// Writer `w` sends requests `n` = 0, 1, …, each with a few samples of a few series `load{writer="w",series="s"}`.
package struct LoadWriter: Sendable {
    package static let seriesCount = 8
    package static let samplesPerRequest = 5
    /// Milliseconds between samples of a series.
    package static let step: Int64 = 100

    package let name: String
    /// Milliseconds since the Unix epoch, of the first sample.
    package let start: Int64
    /// The ports to send to, in turn.
    package var ports: [Int]
    package var tenant: String?
    package private(set) var nextRequest = 0
    /// Numbers of the requests that were answered with 2xx.
    package private(set) var acknowledged: [Int] = []
    /// Numbers of the requests that were sent, once or more.
    package private(set) var sent: [Int] = []

    package init(name: String, start: Int64, ports: [Int], tenant: String? = nil) {
        self.name = name
        self.start = start
        self.ports = ports
        self.tenant = tenant
    }

    package var selector: String { "load{writer=\"\(name)\"}" }

    /// Milliseconds since the Unix epoch, of the first sample of a request.
    package func time(of request: Int) -> Int64 {
        start + Int64(request * Self.samplesPerRequest) * Self.step
    }

    /// Sends on one connection until the flag is set or a request fails.
    ///
    /// - Returns: The first response whose status is not 2xx, which ends the run; nil if the run ends for another
    ///   reason, such as a failed connection.
    package mutating func run(until stop: StopFlag, atMost limit: Int = .max) -> HTTPAnswer? {
        let port = ports[nextRequest % ports.count]
        guard let connection = try? HTTPConnection(port: port, timeout: 30) else { return nil }
        var count = 0
        while !stop.isSet, count < limit {
            sent.append(nextRequest)
            guard let answer = try? connection.send(request(nextRequest)) else { return nil }
            guard answer.isSuccess else { return answer }
            acknowledged.append(nextRequest)
            nextRequest += 1
            count += 1
        }
        return nil
    }

    /// Sends one request, so that a test has an acknowledged one however slow the machine is.
    ///
    /// - Throws: If it is not acknowledged.
    package mutating func sendOne() throws {
        let count = acknowledged.count
        let refusal = run(until: StopFlag(), atMost: 1)
        guard acknowledged.count > count else {
            throw TestSupportError("\(name) was refused: \(refusal?.text ?? "no answer")")
        }
    }

    /// Leaves out a request that may or may not have been stored.
    package mutating func skip() { nextRequest += 1 }

    /// Compares the stored samples with those that were sent since request `first`.
    ///
    /// - Returns: Descriptions of up to eight differences, followed by the total count if there are more.
    package func faults(since first: Int = 0, in client: QueryClient) throws -> [String] {
        guard first < nextRequest + 1 else { return [] }
        var client = client
        client.tenant = tenant
        let range = time(of: first)...(time(of: nextRequest + 1))
        let stored = try client.samples(selector, range)
        var faults: [String] = []
        for series in 0..<Self.seriesCount {
            let metric = [
                "__name__": "load", "writer": name, "series": String(series),
            ]
            let points = stored.first { $0.metric == metric }?.values ?? []
            faults += self.faults(of: points, series: series, since: first)
        }
        if stored.count > Self.seriesCount { faults.append("unknown series among \(stored.count)") }
        return faults.count <= 8 ? faults : faults.prefix(8) + ["\(faults.count) in all"]
    }

    private func faults(
        of points: [QueryAnswer.Point],
        series: Int,
        since first: Int
    ) -> [String] {
        let possible = Set(sent)
        var found: [Int64: String] = [:]
        var faults: [String] = []
        for point in points {
            if found.updateValue(point.text, forKey: point.timestamp) != nil {
                faults.append("series \(series) twice at \(point.timestamp)")
            }
            let request = Int((point.timestamp - start) / Self.step) / Self.samplesPerRequest
            let expected = value(series: series, at: point.timestamp)
            if !possible.contains(request) || Double(point.text) != expected {
                faults.append("series \(series) at \(point.timestamp): \(point.text) was not sent")
            }
        }
        for request in acknowledged where request >= first {
            for index in 0..<Self.samplesPerRequest {
                let time = time(of: request) + Int64(index) * Self.step
                if found[time] == nil {
                    faults.append("series \(series) at \(time) of request \(request) is lost")
                }
            }
        }
        return faults
    }

    private func value(series: Int, at time: Int64) -> Double {
        Double((time - start) / Self.step) * 16 + Double(series) + (time % 3 == 0 ? 0.5 : 0.25)
    }

    private func request(_ number: Int) -> HTTPRequest {
        var body = WriteRequestEncoder()
        for series in 0..<Self.seriesCount {
            let labels = Labels([
                ("__name__", "load"), ("series", String(series)), ("writer", name),
            ])
            let samples = (0..<Self.samplesPerRequest).map { index in
                let time = time(of: number) + Int64(index) * Self.step
                return Sample(timestamp: time, value: value(series: series, at: time))
            }
            body.add(labels, samples)
        }
        return HTTPRequest.push(body).tenant(tenant)
    }
}
