internal import ClusterInterface
internal import CoreMetrics
internal import Foundation
package import Logging
package import MetricsModel
internal import PromQL
internal import Synchronization
internal import Telemetry

/// A folder with rule files.
///
/// The files in a subfolder belong to the tenant that the subfolder is named after. Hidden files and folders are
/// ignored, because Kubernetes keeps the versions of a ConfigMap in hidden folders. An invalid file is refused as a
/// whole, and the rules of its last valid version stay in force.
package final class RuleFolder: Sendable {
    private struct File {
        /// The content of the file; nil if it cannot be read.
        var bytes: Data?
        /// The parts of the last valid version.
        var parts: [RuleFile.Part]
        var isRefused = false
    }

    private struct State {
        /// The files, by their path relative to the folder.
        var files: [ByteString: File] = [:]
        var documents: [RuleGroupKey: RuleGroupDocument] = [:]
        /// Entries of the folder that are not used, with the reasons; each is logged once.
        var unused: [ByteString: String] = [:]
        /// The number of files with a group that another file already defines.
        var conflictCount = 0
        var polledAt: Int64?
        var isChanged = false
    }

    /// The maximum file size in bytes.
    static let maximumFileSize = 16 << 20
    /// The shortest time between two reads of the files, in milliseconds.
    static let pollInterval: Int64 = 2000

    private let path: String
    /// The tenant of files that are in no subfolder.
    private let tenant: TenantID
    /// Returns the time of a monotonic clock, in milliseconds.
    private let uptime: @Sendable () -> Int64
    private let logger: Logger
    private let refused = Gauge(
        label: "engram_rules_refused_files",
        help: "Rule files with a mistake; their previous rules stay in force."
    )
    private let state = Mutex(State())

    package init(
        path: String,
        tenant: TenantID,
        uptime: @escaping @Sendable () -> Int64,
        logger: Logger
    ) {
        self.path = path
        self.tenant = tenant
        self.uptime = uptime
        self.logger = logger
    }

    /// All groups, as they were last read.
    var documents: [RuleGroupKey: RuleGroupDocument] { state.withLock { $0.documents } }

    /// Whether groups have changed since the last call.
    func takeChange() -> Bool { state.withLock { exchange(&$0.isChanged, with: false) } }

    /// Reads the files again, unless that was done a moment ago.
    func poll() {
        state.withLock { state in
            let now = uptime()
            guard state.polledAt.map({ now - $0 >= Self.pollInterval }) ?? true else { return }
            state.polledAt = now
            let listing = RuleFolderListing(path)
            note(listing.unused, &state)
            // If a folder cannot be read, keep the rules that were last read from it.
            var files = state.files.filter { listing.isUnreadable(folderOf: $0.key.string) }
            var isChanged = false
            for name in listing.files {
                let (bytes, known) = (contents(of: name), state.files[bytesOf: name])
                if let known, known.bytes == bytes {
                    files[bytesOf: name] = known
                } else {
                    files[bytesOf: name] = read(name, bytes, before: known)
                    isChanged = true
                }
            }
            if isChanged || files.count != state.files.count {
                state.files = files
                collect(&state)
            }
            refused.record(
                files.values.count(where: \.isRefused) + state.conflictCount
                    + listing.unreadable.count
            )
        }
    }

    private func note(_ unused: [ByteString: String], _ state: inout State) {
        for (name, reason) in unused where state.unused[name] != reason {
            logger.warning(
                "an entry of the folder of rules is not read",
                metadata: ["path": "\(path)/\(name)", "reason": "\(reason)"]
            )
        }
        state.unused = unused
    }

    /// Reads a file, but at most one byte more than ``maximumFileSize``; nil if the file cannot be read.
    private func contents(of name: String) -> Data? {
        guard let file = FileHandle(forReadingAtPath: path + "/" + name) else { return nil }
        defer { try? file.close() }
        do { return try file.read(upToCount: Self.maximumFileSize + 1) ?? Data() } catch {
            return nil
        }
    }

    private func read(_ name: String, _ bytes: Data?, before: File?) -> File {
        var file = File(bytes: bytes, parts: before?.parts ?? [])
        do {
            guard let bytes, bytes.count <= Self.maximumFileSize else {
                let reason =
                    bytes == nil ? "cannot be read" : "has more than \(Self.maximumFileSize) bytes"
                throw RuleFileError(problems: [.init(reason: "the file \(reason)")])
            }
            let content = try RuleFile(yaml: try FileText.decode([UInt8](bytes)), features: .all)
            file.parts = content.parts
            for warning in content.warnings {
                logger.warning(
                    "a part of a rule file is ignored",
                    metadata: ["file": "\(name)", "warning": "\(warning)"]
                )
            }
            logger.info(
                "rule file read",
                metadata: ["file": "\(name)", "groups": "\(content.groups.count)"]
            )
        } catch {
            file.isRefused = true
            logger.error(
                "rule file refused, its previous rules stay in force",
                metadata: ["file": "\(name)", "error": "\(error)"]
            )
        }
        return file
    }

    /// Collects the groups of all files; if two have the same tenant, namespace and name, the first file wins.
    private func collect(_ state: inout State) {
        (state.documents, state.isChanged) = ([:], true)
        var origins: [RuleGroupKey: ByteString] = [:]
        var conflicts: Set<ByteString> = []
        for (name, file) in state.files.sorted(by: { $0.key < $1.key }) {
            let parts = name.string.unicodeScalars.split(separator: "/").map { String($0) }
            let owner = parts.count > 1 ? (try? TenantID(parts[0])) ?? tenant : tenant
            for part in file.parts {
                for document in part.documents {
                    let namespace = part.namespace ?? parts[parts.count - 1]
                    let key = RuleGroupKey(
                        tenant: owner,
                        namespace: namespace,
                        name: document.group.name
                    )
                    guard let first = origins[key] else {
                        (origins[key], state.documents[key]) = (name, document)
                        continue
                    }
                    conflicts.insert(name)
                    logger.error(
                        "a rule group is ignored, because another file has one with the same names",
                        metadata: key.metadata().merging([
                            "file": "\(name)", "other_file": "\(first)",
                        ]) { $1 }
                    )
                }
            }
        }
        state.conflictCount = conflicts.count
    }
}
