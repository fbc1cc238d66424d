/// Describes a simulated mesh: its workloads, the calls between them, and its faults.
///
/// Times are milliseconds since the Unix epoch.
package struct MeshPlan: Sendable {
    package struct Workload: Sendable {
        package enum Proxy: Sendable, CaseIterable {
            case sidecar
            /// The workload is in ambient mode: a waypoint reports its incoming requests, and ztunnel reports its
            /// connections.
            case ambient
            /// The workload is outside the mesh.
            case absent
        }

        package let app: String
        let version: String?
        let namespace: String
        package var cluster = "made-up"
        package var proxy: Proxy
        package var podCount: Int
        /// The times at which all pods of the workload are replaced.
        package var rollouts: [Int64] = []

        package init(
            _ app: String,
            _ version: String? = nil,
            in namespace: String,
            pods: Int = 2,
            proxy: Proxy = .sidecar
        ) {
            (self.app, self.version, self.namespace, podCount, self.proxy) = (
                app, version, namespace, pods, proxy
            )
        }

        package var name: String { version.map { "\(app)-\($0)" } ?? app }
    }

    package struct Route: Sendable {
        package enum Transport: String, Sendable { case http, grpc, tcp }

        /// The index of the calling workload; `to` is the index of the called one.
        let from: Int
        let to: Int
        /// Requests or connections per second, averaged over a day.
        let rate: Double
        /// The median duration of a request, in milliseconds.
        let milliseconds: Double
        let transport: Transport
        /// The maximum number of times that a sidecar retries a failed request.
        let retries: Int

        package init(
            _ from: Int,
            _ to: Int,
            rate: Double,
            milliseconds: Double = 10,
            _ transport: Transport = .http,
            retries: Int = 0
        ) {
            (self.from, self.to, self.rate, self.milliseconds, self.transport, self.retries) = (
                from, to, rate, milliseconds, transport, retries
            )
        }
    }

    package enum Response: Int, Sendable, CaseIterable {
        case success
        case notFound
        case error
        case unavailable
        /// The request never reaches the destination; for TCP, a policy denies the connection.
        case noConnection

        package var isFailure: Bool { rawValue >= Self.error.rawValue }
    }

    package struct Fault: Sendable {
        let workload: Int
        /// The index of the pod that the fault affects; nil if it affects all pods of the workload.
        let pod: Int?
        let time: Range<Int64>
        let share: Double
        let response: Response
        let addedMilliseconds: Double

        package init(
            of workload: Int,
            pod: Int? = nil,
            during time: Range<Int64> = 0..<Int64.max,
            share: Double,
            _ response: Response,
            adding milliseconds: Double = 0
        ) {
            (self.workload, self.pod, self.time, self.share, self.response, addedMilliseconds) = (
                workload, pod, time, share, response, milliseconds
            )
        }
    }

    package var workloads: [Workload] = []
    package var routes: [Route] = []
    package var faults: [Fault] = []
    /// No requests are made after this time.
    package var end = Int64.max

    package init() {}

    /// Adds a workload, and returns its index.
    package mutating func add(_ workload: Workload) -> Int {
        workloads.append(workload)
        return workloads.count - 1
    }
}

/// How the metrics of a mesh are collected.
package struct MeshCollection: Sendable {
    package enum Durations: Sendable, CaseIterable { case classic, native, sumsOnly }

    package var durations = Durations.classic
    /// Whether two replicas of Prometheus scrape each proxy, at different moments.
    package var hasReplicas = false
    package var droppedLabels: [String] = []
    /// The time from which span metrics with exemplars are generated; Istio's proxies send no exemplars themselves.
    package var spansSince = Int64.max

    package init() {}
}
