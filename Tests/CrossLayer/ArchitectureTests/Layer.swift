/// A folder of targets; `ARCHITECTURE.md` describes each.
enum Layer: String, CaseIterable {
    case cLibraries = "CLibraries"
    case core = "Core"
    case formats = "Formats"
    case cluster = "Cluster"
    case runtime = "Runtime"
    case roles = "Roles"
    case storage = "Storage"
    case network = "Network"
    case process = "Process"
    case tools = "Tools"
    case executables = "Executables"
    case support = "Support"

    /// The path from the root of the repository.
    var folder: String { (self == .support ? "Tests/" : "Sources/") + rawValue }

    /// Whether its targets do no IO, read no clock of the machine and draw no random number of their own.
    var isPure: Bool { [.core, .formats, .cluster].contains(self) }

    /// Whether a target of this layer may import another target.
    func mayImport(_ other: Layer) -> Bool {
        switch (self, other) {
        // The targets in these pairs of layers reach each other only through the protocols of `ClusterInterface`.
        case (.roles, .roles), (.storage, .roles), (.network, .storage): false
        default: other.rank <= rank
        }
    }

    private var rank: Int { Self.allCases.prefix { $0 != self }.count }
}
