internal import ClusterInterface
internal import MetricsModel

/// The file in which an ingester saves data losses, so that they survive a rollback or replacement of the database.
///
/// The first line has the cluster ID and ``Contents/earlierBlocksEnd``. Each loss has a line with its start, end,
/// cause, tenant and number. The last line has the word `import` and ``Contents/latestImport``. Files of earlier
/// versions lack both the loss numbers and the `import` line.
struct LossFile: Sendable {
    struct Contents: Sendable, Equatable {
        /// The random cluster ID that identifies the database.
        var cluster: String
        /// The time at which this disk was first used with the database, if the database already had blocks; otherwise
        /// 0.
        ///
        /// If the database is later replaced by a new one, everything before this time is recorded as lost, because the
        /// disk has no details of those earlier blocks.
        var earlierBlocksEnd: Int64
        /// When an import last stored a block in the database, as of the last poll; 0 if none has.
        var latestImport: Int64 = 0
        /// The losses that no operator has acknowledged.
        var losses: [DataLoss] = []
    }

    let disk: any ProcessDisk

    private static let name = "losses"
    /// The text in the tenant field of a loss that may affect any tenant.
    ///
    /// It is not a valid tenant name, so every version of Engram reads the line as a loss that names no tenant.
    private static let anyTenant = "/"

    /// Reads the file; nil if no run has written it, or if it is damaged.
    func read() -> Contents? {
        let text = disk.text(of: Self.name) ?? ""
        let lines = text.split(separator: "\n").map { $0.split(separator: " ") }
        guard let first = lines.first, first.count == 2, let end = Int64(first[1])
        else {
            return nil
        }
        return Contents(
            cluster: String(first[0]),
            earlierBlocksEnd: end,
            latestImport: lines.last { $0.count == 2 && $0[0] == "import" }.flatMap { Int64($0[1]) }
                ?? 0,
            losses: lines.dropFirst().compactMap(Self.loss)
        )
    }

    func write(_ contents: Contents) throws {
        let losses = contents.losses.map {
            "\($0.range.start) \($0.range.end) \($0.cause.rawValue) \($0.tenant?.name ?? Self.anyTenant) \($0.number)\n"
        }
        let first = "\(contents.cluster) \(contents.earlierBlocksEnd)\n"
        let last = "import \(contents.latestImport)\n"
        try disk.setText(first + losses.joined() + last, of: Self.name)
    }

    private static func loss(_ words: [Substring]) -> DataLoss? {
        guard words.count >= 3, let start = Int64(words[0]), let end = Int64(words[1]), start < end
        else { return nil }
        var loss = DataLoss(
            tenant: words.count > 3 ? try? TenantID(String(words[3])) : nil,
            range: TimeRange(start: start, end: end),
            cause: DataLoss.Cause(rawValue: String(words[2]))
        )
        loss.number = words.count > 4 ? Int64(words[4]) ?? 0 : 0
        return loss
    }
}
