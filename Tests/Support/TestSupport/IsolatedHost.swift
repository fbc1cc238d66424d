import Glibc
import Synchronization

/// A network namespace that is connected to this machine by a virtual cable, which can be cut.
package final class IsolatedHost: Sendable {
    private let name: String
    private let cable: String
    /// The address at which the isolated host reaches this machine.
    package let outerAddress: String
    /// The address of the host.
    package let address: String

    private static let count = Atomic(0)
    private static let outerHardware = "02:00:00:00:00:01"
    private static let hardware = "02:00:00:00:00:02"
    /// A hardware address that nobody has.
    private static let nobody = "02:00:00:00:00:03"

    /// - Throws: If the machine allows no network namespaces.
    package init() throws {
        guard geteuid() == 0 else { throw TestSupportError("only root may make networks") }
        guard Command.find("ip") != nil else { throw TestSupportError("iproute2 is not installed") }
        let process = Int(getpid())
        let number = Self.count.add(1, ordering: .relaxed).newValue
        name = "engram-\(process)-\(number)"
        cable = "eng\(process)n\(number)"
        let net = "10.\(200 + process % 50).\(process / 50 % 250)"
        // Each host gets a subnet of four addresses, and the two ends of the cable use the middle two.
        outerAddress = net + ".\(number % 60 * 4 + 1)"
        address = net + ".\(number % 60 * 4 + 2)"
        try Command.run(["ip", "netns", "add", name])
        do {
            try Self.ip(
                "link add \(cable) address \(Self.outerHardware) type veth "
                    + "peer name eth0 address \(Self.hardware) netns \(name)"
            )
            try Self.ip("addr add \(outerAddress)/30 dev \(cable)")
            try Self.ip("link set \(cable) up")
            try Self.ip("-n \(name) addr add \(address)/30 dev eth0")
            try Self.ip("-n \(name) link set eth0 up")
            try Self.ip("-n \(name) link set lo up")
        } catch {
            remove()
            throw error
        }
    }

    deinit { remove() }

    /// The prefix that makes a command run on the isolated host.
    package var prefix: [String] { ["ip", "netns", "exec", name] }

    /// Loses all packets in both directions, without an error.
    ///
    /// The packets are sent to a wrong hardware address. Taking the link down would not work, because the packets would
    /// then take another route.
    package func cutOff() throws { try setNeighbours(inner: Self.nobody, outer: Self.nobody) }

    package func connect() throws {
        try setNeighbours(inner: Self.hardware, outer: Self.outerHardware)
    }

    private func setNeighbours(inner: String, outer: String) throws {
        try Self.ip("neigh replace \(address) lladdr \(inner) dev \(cable) nud permanent")
        try Self.ip(
            "-n \(name) neigh replace \(outerAddress) lladdr \(outer) dev eth0 nud permanent"
        )
    }

    private func remove() {
        _ = try? Self.ip("link del \(cable)")
        _ = try? Command.run(["ip", "netns", "del", name])
    }

    private static func ip(_ arguments: String) throws {
        try Command.run(["ip"] + arguments.split(separator: " ").map(String.init))
    }
}
