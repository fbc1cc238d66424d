internal import ClusterInterface

/// The name and the configured value of a tenant limit that has caused a refusal.
public struct MetLimit: Sendable, Equatable {
    /// The name of the limit, such as `limits.maxLabelsSize`.
    public var name: String
    /// A number, or a duration as text.
    public var value: String

    public init(name: String, value: String) {
        self.name = name
        self.value = value
    }

    /// Finds the limit that causes refusals for this reason.
    ///
    /// If both a limit per ingester and a limit for the whole cluster are set, the limit for the whole cluster is
    /// chosen.
    ///
    /// Returns nil if the reason has no limit, or if the limit is a list.
    init?(_ reason: DiscardReason, in limits: TenantLimits) {
        let met = reason.limits.compactMap { definition in
            definition.text(in: limits).map { (definition, $0) }
        }
        guard let (definition, value) = met.last else { return nil }
        self.init(name: definition.key, value: value)
    }
}

extension DiscardReason {
    /// The limits that can cause a refusal for this reason.
    var limits: [LimitDefinition] { Self.limits[self] ?? [] }

    private static let limits: [DiscardReason: [LimitDefinition]] = {
        var limits: [DiscardReason: [LimitDefinition]] = [:]
        for definition in TenantLimits.definitions {
            for reason in definition.refusals.compactMap(DiscardReason.init(rawValue:)) {
                limits[reason, default: []].append(definition)
            }
        }
        return limits
    }()

    /// Describes the configured limits that can cause this reason, as in `limits.maxSeries 5 on each ingester`.
    func description(of limits: TenantLimits) -> String {
        let set = self.limits.compactMap { definition in
            definition.text(in: limits).map { value in
                "\(definition.key) \(value)"
                    + (definition.isForEachIngester ? " on each ingester" : "")
            }
        }
        return set.isEmpty
            ? self.limits.map(\.key).joined(separator: " or ") : set.joined(separator: ", ")
    }
}

extension LimitDefinition {
    /// The key in the configuration.
    fileprivate var key: String { "limits.\(name)" }

    /// The value for messages; nil if there is no limit, or if it is a text or a list.
    fileprivate func text(in limits: TenantLimits) -> String? {
        switch value {
        case .number(let path, _):
            let number = limits[keyPath: path]
            return number == 0 && isUnlimitedAtZero ? nil : "\(number)"
        case .duration(let path, _):
            let milliseconds = limits[keyPath: path]
            return milliseconds == 0 && isUnlimitedAtZero
                ? nil : ShortText.duration(milliseconds: milliseconds)
        case .boolean(let path): return limits[keyPath: path] ? "true" : nil
        default: return nil
        }
    }
}
