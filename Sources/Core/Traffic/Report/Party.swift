internal import JSONCoding
internal import MetricsModel

/// A caller or callee, as a report identifies it to users.
package struct Party: Hashable, Comparable, Sendable {
    package enum Kind: String, Sendable, CaseIterable {
        case workload
        /// A host whose requests reached no known workload.
        case service
        /// All hosts that the mesh does not know.
        case passthrough
        /// All callers that the metrics do not identify.
        case unknown
    }

    static let unknownCluster = "unknown"

    let kind: Kind
    private let names: [ByteString]

    /// - Parameter cluster: The name of the cluster; empty unless another cluster has a workload with the same name and
    ///   namespace.
    package init(_ kind: Kind, name: String, namespace: String = "", cluster: String = "") {
        (self.kind, names) = (kind, [name, namespace, cluster].map { ByteString($0) })
    }

    init(callerOf flow: Flow, _ metrics: MetricKind) {
        let end = flow.caller
        if end.name.isEmpty || metrics == .serviceGraph && end.name == "user" {
            self.init(.unknown, name: end.name.isEmpty ? Self.unknownCallers : end.name)
        } else {
            self.init(.workload, name: end.name, namespace: end.namespace, cluster: end.cluster)
        }
    }

    init(calleeOf flow: Flow) {
        let end = flow.callee
        if end.name.isEmpty {
            self.init(.service, name: flow.host.isEmpty ? "unknown" : flow.host)
        } else {
            let isUnlisted = MetricKind.unlistedHosts.contains(end.name)
            self.init(
                isUnlisted ? .passthrough : .workload,
                name: end.name,
                namespace: end.namespace,
                cluster: end.cluster
            )
        }
    }

    private static let unknownCallers = "unknown callers"

    var name: String { names[0].string }

    var namespace: String { names[1].string }

    var cluster: String { names[2].string }

    var place: String {
        switch kind {
        case .workload:
            [namespace, cluster == Self.unknownCluster ? "cluster not known" : cluster].joinedAsNote
        case .service: "no known workload"
        case .passthrough: "unlisted hosts"
        case .unknown: "entry"
        }
    }

    var json: JSON {
        ["type": kind.rawValue, "name": name, "namespace": namespace, "cluster": cluster]
    }

    package static func < (left: Party, right: Party) -> Bool {
        left.names.lexicographicallyPrecedes(right.names)
    }

    func inCluster(_ cluster: String) -> Party {
        Party(kind, name: name, namespace: namespace, cluster: cluster)
    }

    /// The labels that select the party's incoming flows or, if `asCaller` is true, its outgoing flows.
    func labels(asCaller: Bool) -> [(String, String)] {
        switch kind {
        case .unknown: return [("caller", name == Self.unknownCallers ? "" : name)]
        case .service: return [("workload", ""), ("host", name == "unknown" ? "" : name)]
        case .workload, .passthrough:
            let prefix = asCaller ? "caller_" : ""
            return [(asCaller ? "caller" : "workload", name), (prefix + "namespace", namespace)]
                + (cluster.isEmpty
                    ? [] : [(prefix + "cluster", cluster == Self.unknownCluster ? "" : cluster)])
        }
    }

    func matchers(asCaller: Bool) -> [LabelMatcher] {
        labels(asCaller: asCaller).map { LabelMatcher(name: $0, equals: $1) }
    }
}
