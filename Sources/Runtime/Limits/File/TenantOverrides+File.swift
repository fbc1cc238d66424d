package import ClusterInterface
package import ConfigurationText
package import YAMLCoding

extension TenantOverrides {
    /// The maximum file size in bytes; ten thousand tenants take less than a tenth of it.
    static let maxSize = 16 << 20
    /// The limits for parsing the file as YAML.
    ///
    /// They are enough for ten thousand tenants that each include all limits, even relabelling rules, through a YAML
    /// merge key.
    package static let yamlLimits = YAMLLimits(
        maximumNodeCount: 5_000_000,
        maximumRepeatedSize: 128 << 20
    )
    /// The maximum number of bytes from the file that an error message quotes.
    private static let quotedSize = 100

    /// Reads the overrides file; if `path` is empty, no tenant has overrides.
    package static func load(
        path: String,
        defaults: TenantLimits,
        executable: Executable,
        isStrategySet: Bool
    ) throws(ConfigurationError) -> TenantOverrides {
        guard !path.isEmpty else {
            return TenantOverrides(defaults: defaults, executable: executable)
        }
        return try TenantOverrides(
            path: path,
            bytes: YAMLFile.read(path, maxSize: maxSize),
            defaults: defaults,
            executable: executable,
            isStrategySet: isStrategySet
        )
    }

    /// Reads and checks the bytes of a file.
    ///
    /// Limits that other executables use are checked too, so that one file serves every process of a cluster.
    ///
    /// - Parameters:
    ///   - path: The path of the file, for messages.
    ///   - defaults: The limits that a tenant has if the file does not say otherwise.
    ///   - isStrategySet: Whether the configuration sets the ingestion rate strategy.
    ///   - earlier: The overrides from the previous read of the file. A tenant whose entry is invalid keeps its limits
    ///     from `earlier`. If `earlier` is nil, any invalid entry causes the whole file to be refused.
    /// - Throws: All errors in the file, if the file is refused as a whole. Even if `earlier` is given, the file is
    ///   refused in two cases. The first is an error outside the tenants' entries. The second is that some entries are
    ///   invalid and the rest of the file changes nothing.
    init(
        path: String,
        bytes: [UInt8],
        defaults: TenantLimits,
        executable: Executable,
        isStrategySet: Bool = false,
        after earlier: TenantOverrides? = nil
    ) throws(ConfigurationError) {
        var reader = OverridesReader(path: path, defaults: defaults, isStrategySet: isStrategySet)
        if let root = try YAMLFile.document(in: bytes, path: path, limits: Self.yamlLimits) {
            reader.read(root)
        }
        if earlier == nil || reader.isRefused { try reader.findings.check() }
        var entries = reader.entries
        for tenant in reader.refusedTenants { entries[tenant] = earlier?.fileEntry(of: tenant) }
        self.init(
            defaults: defaults,
            executable: executable,
            content: bytes,
            entries: entries,
            policy: reader.policy,
            warnings: reader.findings.warnings,
            mistakes: reader.findings.error
        )
        if let mistakes, let earlier, hasSameFile(as: earlier) { throw mistakes }
    }

    /// Truncates a text for quoting in an error message.
    package static func short(_ text: String) -> String {
        MessageLimits.excerpt(text, maximumSize: quotedSize)
    }
}
