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
/// Files in a subfolder belong to the tenant with its name. A file with a mistake is refused as a whole, and what it had
/// before stays in force.
package final class RuleFolder: Sendable {
    private struct File {
        var bytes: Data
        /// Those of the last version without a mistake.
        var groups: [RuleGroup]
        var isRefused = false
    }

    /// The largest file in bytes.
    static let maximumFileSize = 16 << 20

    private let path: String
    /// The tenant of files that are in no subfolder.
    private let tenant: TenantID
    private let logger: Logger
    private let refused = Gauge(
        label: "engram_rules_refused_files",
        help: "Rule files with a mistake; their previous rules stay in force."
    )
    /// By path below the folder; nil before the first look.
    private let files = Mutex<[ByteString: File]?>(nil)

    package init(path: String, tenant: TenantID, logger: Logger) {
        self.path = path
        self.tenant = tenant
        self.logger = logger
    }

    /// Reads the files again.
    ///
    /// - Returns: All groups; nil if nothing has changed since the last call.
    func changedGroups() -> [RuleGroupKey: RuleGroup]? {
        files.withLock { files in
            let known = files ?? [:]
            var current: [ByteString: File] = [:]
            var isChanged = files == nil
            for name in names() {
                let bytes = FileManager.default.contents(atPath: path + "/" + name) ?? Data()
                if let file = known[bytesOf: name], file.bytes == bytes {
                    current[bytesOf: name] = file
                } else {
                    isChanged = true
                    current[bytesOf: name] = read(name, bytes, before: known[bytesOf: name])
                }
            }
            guard isChanged || current.count != known.count else { return nil }
            files = current
            refused.record(current.values.count(where: \.isRefused))
            return groups(in: current)
        }
    }

    /// The rule files, as paths below the folder.
    private func names() -> [String] {
        let manager = FileManager.default
        let entries = (try? manager.contentsOfDirectory(atPath: path)) ?? []
        let inFolders = entries.filter { (try? TenantID($0)) != nil }.flatMap { folder in
            ((try? manager.contentsOfDirectory(atPath: path + "/" + folder)) ?? [])
                .map { folder + "/" + $0 }
        }
        return (entries + inFolders).filter { $0.hasSuffix(".yml") || $0.hasSuffix(".yaml") }
            .sorted()
    }

    private func read(_ name: String, _ bytes: Data, before: File?) -> File {
        var file = File(bytes: bytes, groups: before?.groups ?? [])
        do {
            guard bytes.count <= Self.maximumFileSize else {
                throw RuleFileError(
                    problems: [
                        .init(reason: "the file has more than \(Self.maximumFileSize) bytes")
                    ]
                )
            }
            let text = try FileText.decode([UInt8](bytes))
            let content = try RuleFile(yaml: text, features: .all)
            file.groups = content.groups
            for warning in content.warnings {
                logger.warning(
                    "a part of a rule file is ignored",
                    metadata: ["file": "\(name)", "warning": "\(warning)"]
                )
            }
            logger.info(
                "rule file read",
                metadata: ["file": "\(name)", "groups": "\(file.groups.count)"]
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

    private func groups(in files: [ByteString: File]) -> [RuleGroupKey: RuleGroup] {
        var groups: [RuleGroupKey: RuleGroup] = [:]
        for (name, file) in files {
            let parts = name.string.unicodeScalars.split(separator: "/")
            let owner = parts.count > 1 ? (try? TenantID(String(parts[0]))) ?? tenant : tenant
            for group in file.groups {
                let key = RuleGroupKey(
                    tenant: owner,
                    namespace: String(parts[parts.count - 1]),
                    name: group.name
                )
                groups[key] = group
            }
        }
        return groups
    }
}
