internal import Limits
internal import YAMLCoding

/// Expands variables such as `${KEEP:30d}`, which Engram's configuration files do not support.
extension CortexConversion {
    /// Returns an entry's value with each variable replaced by its default; nil if a variable has no default.
    ///
    /// Every entry that contains a variable is reported in ``leftOut``.
    ///
    /// - Parameter key: The Engram key whose environment variable can supply the value instead; nil if there is none.
    mutating func expand(
        _ entry: YAMLNode.Entry,
        at place: String,
        in file: String,
        key: String?
    ) -> YAMLNode? {
        let expansion = VariableExpansion(of: entry)
        guard expansion.value == nil || expansion.hasDefault else { return entry.value }
        let advice =
            key.map { "set \(Self.key(named: $0).environmentVariable) in the environment" }
            ?? "edit the new file"
        let reason =
            expansion.value == nil
            ? "files have no variables; \(advice)"
            : "files have no variables, so the default is used; for another value, \(advice)"
        omit(place, entry.position.line, reason, in: file)
        return expansion.value
    }

    /// Returns a limit's entry with each variable replaced by its default; nil if a variable has no default.
    ///
    /// - Parameter isForAllTenants: Whether the limit is in the main configuration rather than the runtime
    ///   configuration. Only in that case can an environment variable set the limit instead.
    mutating func expand(
        limit entry: YAMLNode.Entry,
        below section: String,
        in file: String,
        isForAllTenants: Bool
    ) -> YAMLNode.Entry? {
        // An entry that sets no Engram limit is dropped and reported in any case, so its value needs no expansion.
        guard let limit = LimitsReader.key(setBy: entry.name) else { return entry }
        let key = isForAllTenants ? "limits." + limit.name : nil
        guard let value = expand(entry, at: section + "." + entry.name, in: file, key: key) else {
            return nil
        }
        var entry = entry
        entry.value = value
        return entry
    }

    /// Replaces the variables in a part of a runtime configuration by their defaults.
    ///
    /// A limit is dropped if its value contains a variable without a default.
    mutating func expandLimits(
        in node: YAMLNode,
        below section: String?,
        of file: String,
        depth: Int = 0
    ) -> YAMLNode {
        guard let entries = node.mapping else { return node }
        // Limits are nested as `section.tenant.limit`. The exception is `hard_limits.limit`, which applies to all
        // tenants.
        let hasLimits = depth == 2 || section == "hard_limits"
        let expanded = entries.compactMap { entry -> YAMLNode.Entry? in
            if let section, hasLimits {
                return expand(limit: entry, below: section, in: file, isForAllTenants: false)
            }
            let place = MessageLimits.excerpt(section.map { $0 + "." + entry.name } ?? entry.name)
            var entry = entry
            entry.value = expandLimits(in: entry.value, below: place, of: file, depth: depth + 1)
            return entry
        }
        return YAMLNode(.mapping(expanded), at: node.position)
    }
}
