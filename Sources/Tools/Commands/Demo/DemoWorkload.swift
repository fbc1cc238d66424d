/// A workload of the made-up mesh, or a host outside it.
struct DemoWorkload: Sendable {
    /// The value of every label that names a cluster or a mesh.
    static let mark = "made-up"

    let name: String
    let namespace: String
    let app: String
    let version: String
    /// The name of a host outside the mesh, which has no proxy; nil for a workload.
    private(set) var externalHost: String?

    /// - Parameter version: If it is given, the name of the workload ends with it.
    init(_ app: String, _ version: String? = nil, in namespace: String) {
        name = version.map { "\(app)-\($0)" } ?? app
        self.namespace = namespace
        self.app = app
        self.version = version ?? "v1"
    }

    static func external(_ host: String) -> DemoWorkload {
        var workload = DemoWorkload("unknown", in: "unknown")
        workload.externalHost = host
        return workload
    }

    /// The labels that Istio gives one end of a request.
    ///
    /// - Parameter side: `source` or `destination`.
    func labels(as side: String) -> [(String, String)] {
        let known = [
            ("workload", name), ("workload_namespace", namespace), ("app", app),
            ("version", version), ("canonical_service", app), ("canonical_revision", version),
            ("cluster", Self.mark),
            ("principal", "spiffe://cluster.local/ns/\(namespace)/sa/\(app)"),
        ]
        return known.map { ("\(side)_\($0)", externalHost == nil ? $1 : "unknown") }
    }

    /// The labels of the service by which a caller reaches it.
    func serviceLabels(for caller: DemoWorkload) -> [(String, String)] {
        [
            ("destination_service", externalHost ?? "\(app).\(namespace).svc.cluster.local"),
            ("destination_service_name", externalHost ?? app),
            ("destination_service_namespace", externalHost == nil ? namespace : caller.namespace),
        ]
    }

    /// The labels that Prometheus adds when it scrapes the proxy.
    var scrapeLabels: [(String, String)] {
        [
            ("job", "kubernetes-pods"), ("instance", "\(name)-0:15020"), ("namespace", namespace),
            ("pod", "\(name)-0"), ("mesh_id", Self.mark),
        ]
    }
}
