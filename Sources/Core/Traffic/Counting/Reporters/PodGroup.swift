internal import MetricsModel

/// The labels of one series of a proxy, and the name of the caller whose requests the series counts.
typealias ReportingPod = (series: Labels, caller: String)

/// The scrape targets that are the same kind of proxy in the pods of one workload.
///
/// An `up` series has no label for its workload, so the pods are recognised by their names.
struct PodGroup: Hashable, Sendable {
    /// The longest name that Kubernetes allows for a pod, in bytes.
    private static let longestName = 253
    private static let hyphen = UInt8(ascii: "-")

    /// The target labels that all pods share, such as the scrape job and the namespace.
    let labels: Labels
    private let nameStart: [UInt8]
    /// The number of hyphens in a pod's name, which tells `web-5d8f-x2k4p` from `web-admin-5d8f-x2k4p`.
    private let hyphenCount: Int
    /// The scraped port, which tells a pod's proxy from its application.
    private let port: [UInt8]

    /// Creates the group of a pod that reports a caller's requests.
    ///
    /// The pods of a waypoint proxy are not named after the caller; they share all but the last part of their names.
    init(of pod: ReportingPod) {
        let target = pod.series.keeping(Instrument.targetLabels)
        let name = Self.name(of: target)
        let workload = Array(pod.caller.utf8) + [Self.hyphen]
        let length =
            name.starts(with: workload) ? workload.count : Self.prefixLengths(of: name).last
        self.init(of: target, prefixLength: length ?? 0)
    }

    private init(of target: Labels, prefixLength: Int) {
        let (name, instance) = (Self.name(of: target), Array(target.first(of: "instance").utf8))
        labels = target.setting("instance", to: "").setting("pod", to: "")
        nameStart = Array(name.prefix(prefixLength))
        hyphenCount = name.count { $0 == Self.hyphen }
        port = instance.lastIndex(of: UInt8(ascii: ":")).map { Array(instance[$0...]) } ?? []
    }

    /// The text with which the names of all pods begin.
    var prefix: String { String(decoding: nameStart, as: UTF8.self) }

    /// An estimate of the group's memory in bytes.
    var size: Int { 192 + labels.key.count + nameStart.count + port.count }

    /// All groups to which a target can belong.
    static func all(including target: Labels) -> [PodGroup] {
        ([0] + prefixLengths(of: name(of: target))).map { PodGroup(of: target, prefixLength: $0) }
    }

    private static func name(of target: Labels) -> [UInt8] {
        Array(target.first(of: "pod").utf8.prefix(longestName))
    }

    /// The lengths of the prefixes of a name that end with a hyphen, in ascending order.
    private static func prefixLengths(of name: [UInt8]) -> [Int] {
        name.indices.filter { name[$0] == hyphen }.map { $0 + 1 }
    }
}
