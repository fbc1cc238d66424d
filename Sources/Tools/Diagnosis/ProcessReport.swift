internal import Foundation
internal import HashRing
internal import OutgoingHTTP
internal import QueryClient

/// The state that a process reports through its `/ready` and `/metrics` endpoints.
struct ProcessReport: Sendable, Equatable {
    /// The name by which operators know the process.
    var name: String
    var kind = ProcessTarget.Kind.single
    /// Why `/ready` or `/metrics` could not be read; nil on success.
    var failure: String?
    /// The HTTP status code of the response from `/metrics`, a page that may need an access token.
    var metricsStatus = 200
    /// The reasons why the process is not ready, one per line of its `/ready` response; empty if it is ready.
    var reasons: [String] = []
    var metrics = MetricsPage("")

    /// The state of the process on the ring; nil if it is not an ingester on the ring.
    var state: MemberState? { if case .ingester(let state) = kind { state } else { nil } }

    /// Whether the connection was refused, which means that the machine is up but the process is not listening.
    var isStopped: Bool { failure?.hasSuffix("connection refused") == true }
}

extension ProcessReport {
    static func read(_ target: ProcessTarget, token: String?) async -> ProcessReport {
        var report = ProcessReport(name: target.name, kind: target.kind)
        switch target.location {
        case .unknown(let reason): report.failure = reason
        case .url(let url): await report.fill(from: url, token: token)
        }
        return report
    }

    private mutating func fill(from url: String, token: String?) async {
        guard let server = ServerURL(url) else {
            failure = "\(url) is not a URL"
            return
        }
        let request = PageRequest(server, token: token)
        let environment = ProcessInfo.processInfo.environment
        do throws(QueryFailure) {
            let ready = try await request.get("/ready", environment: environment)
            if ready.status != 200 {
                reasons = ready.text.split(separator: "\n").map(String.init)
                if reasons.isEmpty { reasons = ["/ready answers with status \(ready.status)"] }
            }
            let page = try await request.get("/metrics", environment: environment)
            metricsStatus = page.status
            guard page.status == 200 else { return }
            metrics = MetricsPage(page.text)
            if metrics["engram_build_info"] == nil { failure = "another program answers at \(url)" }
        } catch {
            failure = error.description
        }
    }
}
