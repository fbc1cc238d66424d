internal import BlockInspection
internal import PrometheusBlocks

/// The kind of a folder of Prometheus, Thanos, Cortex or Mimir.
enum FolderKind {
    case block(Folder)
    /// Blocks side by side, perhaps with a log.
    case blocks(Folder)
    /// A bucket with a subfolder for each of the `tenants`.
    case bucket(Folder, tenants: [String])

    /// Detects the kind of the folder at a path; nil if it is not of a known kind.
    ///
    /// - Throws: An error if the folder cannot be read, or if it holds the data of several servers.
    init?(path: String) throws(Folder.Failure) {
        guard let folder = try Folder(path) else { return nil }
        if folder.hasData {
            self = .blocks(folder)
        } else if folder.isBlock {
            self = .block(folder)
        } else if let kind = try Self.above(folder) {
            self = kind
        } else if let prefixed = try Folder(folder["blocks"]), let kind = try Self.above(prefixed) {
            // Mimir may keep the tenants under `blocks/`, next to its rules and alerts.
            self = kind
        } else {
            return nil
        }
    }

    /// Detects the kind of a folder from its subfolders, which may belong to tenants or to servers.
    private static func above(_ folder: Folder) throws(Folder.Failure) -> FolderKind? {
        var tenants: [String] = []
        var servers: [String] = []
        var isAnyReadable = false
        for name in folder.names where !isInternal(name) {
            do {
                guard let inner = try Folder(folder[name]), inner.hasData else { continue }
                if isOfServer(inner) { servers.append(name) } else { tenants.append(name) }
                isAnyReadable = true
            } catch {
                // Treat an unreadable subfolder as a tenant; the error is reported when that tenant is read.
                tenants.append(name)
            }
        }
        guard isAnyReadable else { return nil }
        if servers.isEmpty { return .bucket(folder, tenants: tenants) }
        if servers.count == 1, tenants.isEmpty {
            return try Folder(folder[servers[0]]).map(FolderKind.blocks)
        }
        throw Folder.Failure(
            description: "\(folder.path) has several data directories or snapshots; "
                + "give one of them, such as \(folder[servers[servers.count - 1]])"
        )
    }

    private static func isInternal(_ name: String) -> Bool {
        ["__mimir_cluster", "__markers__", "lost+found"].contains(name) || name.hasSuffix(".tmp")
            || name.contains(".tmp-for-")
    }

    /// Whether a folder is a Prometheus data directory or snapshot, so that its name is not a tenant ID.
    private static func isOfServer(_ folder: Folder) -> Bool {
        // A snapshot has a name like 20260301T120000Z-2be650b6d019eb54.
        let name = Array(folder.name.utf8)
        return folder.names.contains("queries.active")
            || name.count == 33 && name[8] == UInt8(ascii: "T")
                && name[15...16].elementsEqual("Z-".utf8)
    }
}

extension FolderKind: CustomStringConvertible {
    var description: String {
        switch self {
        case .block: return "a block of Prometheus"
        case .bucket(_, let tenants):
            return "a bucket of Cortex, Mimir or Thanos with \(tenants.count.of("tenant"))"
        case .blocks(let folder):
            let names = folder.blockNames
            let blocks = names.count.of("block")
            if folder.hasLog { return "a data directory of Prometheus with \(blocks) and a log" }
            let first = names.lazy.compactMap { try? SourceBlock(path: folder[$0]) }.first
            return first?.meta.hasThanosPart == true
                ? "a folder of Thanos, Cortex or Mimir with \(blocks)"
                : "a folder of Prometheus with \(blocks)"
        }
    }
}
