internal import ClusterInterface
internal import HTTPTypes
internal import Hummingbird
package import Ingestion

/// Operations on one ingester.
package struct IngesterAPI: Sendable {
    /// The operations that are available only if the ingester is a member of a ring.
    package struct Control: Sendable {
        let isReadOnly: @Sendable () -> Bool
        let setReadOnly: @Sendable (Bool) throws -> Void
        let leave: @Sendable () async -> Bool

        /// - Parameters:
        ///   - isReadOnly: Returns whether an operator has stopped writes to the ingester.
        ///   - setReadOnly: Stops or allows writes; the choice persists across restarts.
        ///   - leave: Flushes everything and leaves the ring; returns false if the process ends first.
        package init(
            isReadOnly: @escaping @Sendable () -> Bool,
            setReadOnly: @escaping @Sendable (Bool) throws -> Void,
            leave: @escaping @Sendable () async -> Bool
        ) {
            self.isReadOnly = isReadOnly
            self.setReadOnly = setReadOnly
            self.leave = leave
        }
    }

    private let ingester: Ingester
    private let control: Control?

    /// - Parameter control: The operations that need a ring; nil if the ingester is not a member of one.
    package init(ingester: Ingester, control: Control?) {
        self.ingester = ingester
        self.control = control
    }

    var routes: [Route] {
        let flushing = Route(
            // Cortex accepts both POST and GET on this route.
            [.post, .get],
            ["/ingester/flush", "/flush"],
            for: .operators,
            changesState: true,
            "Flushes all samples in the ingester's memory to blocks.",
            answers: [
                204: "everything is stored",
                503:
                    "the body says what was not flushed; the ingester keeps that data in memory and retries",
            ]
        ) { _, _ in await flush() }
        let statistics = Route(
            [.get],
            ["/ingester/all_user_stats"],
            for: .operators,
            "Tells how many series each tenant has in this ingester, and the tenant's ingestion rate.",
            answers: [200: TenantStatisticsAPI.answer + ", for each tenant (`userID`)"]
        ) { _, _ in
            let tenants = try await ingester.statistics(of: nil)
            return .json(
                TenantStatisticsAPI.list(tenants.sorted { $0.seriesCount > $1.seriesCount })
            )
        }
        return [flushing, statistics] + (control.map(Self.routes) ?? [])
    }

    /// The routes that need a ring.
    private static func routes(_ control: Control) -> [Route] {
        [
            Route(
                [.get, .post],
                ["/ingester/mode"],
                for: .operators,
                changesState: true,
                "Shows or sets whether the ingester takes writes; the mode survives restarts.",
                parameters: [.init("mode", "`READONLY` stops writes, `ACTIVE` resumes them")],
                answers: [200: "the mode that is in force"]
            ) { Self.mode(try await FormParameters(of: $0, $1), control) },
            Route(
                // GET is accepted because Kubernetes lifecycle hooks cannot send POST.
                [.post, .get],
                ["/ingester/shutdown", "/shutdown"],
                for: .operators,
                changesState: true,
                "Flushes all samples and leaves the ring; the process keeps running, but reports that it is not ready.",
                answers: [
                    204: "the ingester has left the ring",
                    403:
                        "a browser sent GET, or a client sent HEAD; use POST instead",
                    503:
                        "the process stopped before the flush finished; the unflushed samples are in its write-ahead log",
                ]
            ) { request, _ in
                guard request.method == .post || SitePolicy.isDeliberate(request.head) else {
                    return .text("send POST to make this ingester leave\n", status: .forbidden)
                }
                guard await control.leave() else {
                    return .text(
                        "the process ended before everything was stored; the rest is in the log\n",
                        status: .serviceUnavailable
                    )
                }
                return Response(status: .noContent)
            },
        ]
    }

    /// Flushes all samples in memory, and answers 204 if they were stored, or else 503 with the causes of the failures.
    private func flush() async -> Response {
        let report = await ingester.flushAll()
        guard !report.failures.isEmpty else { return Response(status: .noContent) }
        let causes = report.failures.map { "tenant \($0.tenant): \($0.cause)\n" }.joined()
        return .text(
            "some samples could not be stored; they stay in memory and in the log, and the ingester tries again:\n"
                + causes,
            status: .serviceUnavailable
        )
    }

    /// Sets the ingester to the mode in the `mode` parameter, `ACTIVE` or `READONLY`, and responds with the current
    /// mode.
    ///
    /// Without the parameter, the mode is only reported.
    private static func mode(_ form: FormParameters, _ control: Control) -> Response {
        do {
            switch form.first("mode")?.uppercased() {
            case nil: break
            case "READONLY": try control.setReadOnly(true)
            case "ACTIVE": try control.setReadOnly(false)
            case let mode?:
                return .text(
                    "\"\(mode)\" is not a mode; modes are ACTIVE and READONLY\n",
                    status: .badRequest
                )
            }
        } catch {
            return .text("\(error)\n", status: .internalServerError)
        }
        return .text(control.isReadOnly() ? "READONLY\n" : "ACTIVE\n", status: .ok)
    }
}
