internal import ConfigurationText
internal import Foundation
internal import HashRing
internal import StorageSchema

/// A process to examine, and the URL at which this machine reaches it.
struct ProcessTarget: Sendable, Equatable {
    enum Kind: Sendable, Equatable {
        case single
        case ingester(MemberState)
        case other(KnownProcess.Role)
    }

    enum Location: Sendable, Equatable {
        /// The process can be reached at this URL, which has the form `http://HOST:PORT`.
        case url(String)
        case unknown(reason: String)
    }

    /// The name shown to operators: an ingester's instance name, or the role and address of another process.
    var name: String
    var kind: Kind
    var location: Location

    private static let onlyLocal = Location.unknown(
        reason: "it serves HTTP only on its own machine"
    )
}

extension ProcessTarget {
    /// Creates the target for a standalone `engram`.
    ///
    /// - Parameter url: Its address, as `http://HOST:PORT`.
    init(single url: String) {
        let url = url.replacing("//0.0.0.0:", with: "//127.0.0.1:")
            .replacing("//:", with: "//127.0.0.1:")
            .replacing("//[::]:", with: "//[::1]:")
        self.init(name: "engram at \(url)", kind: .single, location: .url(url))
    }

    init(_ member: RingMember) {
        self.init(
            name: member.instance,
            kind: .ingester(member.state),
            location: Self.address(of: member).map(Location.url) ?? Self.onlyLocal
        )
    }

    /// Returns the distributors and queriers of a cluster.
    ///
    /// If a restarted process is listed twice with the same address, it is returned only once.
    ///
    /// - Parameter members: The ring members. Their addresses tell whether the cluster is on one machine, and whether
    ///   the cluster uses TLS.
    static func all(_ processes: [KnownProcess], beside members: [RingMember]) -> [ProcessTarget] {
        let isOneMachine = members.allSatisfy { NetworkAddress($0.address)?.isLoopback == true }
        let usualScheme = members.contains { $0.httpAddress.hasPrefix("https:") } ? "https" : "http"
        var targets: [ProcessTarget] = []
        for process in processes {
            let target = ProcessTarget(
                name: "\(process.role.rawValue) at \(process.address)",
                kind: .other(process.role),
                location: location(
                    process.address,
                    scheme: process.scheme ?? usualScheme,
                    isOneMachine: isOneMachine
                )
            )
            if case .url = target.location, targets.last == target { continue }
            targets.append(target)
        }
        return targets
    }

    private static func location(_ text: String, scheme: String, isOneMachine: Bool) -> Location {
        guard var address = NetworkAddress(text), address.port > 0 else {
            return .unknown(reason: "it does not say on which port it listens")
        }
        if address.isWildcard {
            guard isOneMachine else {
                return .unknown(reason: "its version does not say on which machine it runs")
            }
            address.host = "127.0.0.1"
        }
        // If the cluster spans several machines, do not use a loopback address, because it could reach an unrelated
        // process on this machine.
        return address.isLoopback && !isOneMachine ? onlyLocal : .url("\(scheme)://\(address)")
    }

    /// The HTTP URL at which this machine reaches an ingester; nil if it cannot.
    ///
    /// The ring holds the ingester's listen address, which may be a wildcard or a loopback address.
    static func address(of member: RingMember) -> String? {
        guard let separator = member.httpAddress.range(of: "://"),
            var address = NetworkAddress(String(member.httpAddress[separator.upperBound...])),
            let calls = NetworkAddress(member.address)
        else { return nil }
        if address.isWildcard {
            address.host = calls.host
        } else if address.isLoopback, !calls.isLoopback {
            return nil
        }
        return member.httpAddress[..<separator.upperBound] + address.description
    }
}
