internal import ConfigurationText
internal import Foundation
internal import MetricsModel

extension TenantID {
    /// Reads a comma-separated list of `TENANT=VALUE`; nil if an entry is invalid.
    static func values<Value>(in text: String, _ read: (String) -> Value?) -> [TenantID: [Value]]? {
        var values: [TenantID: [Value]] = [:]
        for entry in text.split(separator: ",") {
            let parts = entry.split(separator: "=", maxSplits: 1).map {
                $0.trimmingCharacters(in: .whitespaces)
            }
            guard parts.count == 2, let tenant = try? TenantID(parts[0]), let value = read(parts[1])
            else { return nil }
            values[tenant, default: []].append(value)
        }
        return values
    }
}

extension SettingType where Value == [TenantID: String] {
    /// A list of `TENANT=LABEL` entries, with at most one entry per tenant.
    static var labelsOfTenants: Self {
        Self(
            "LIST",
            "entries such as mesh=namespace, at most one per tenant, separated by commas",
            .list
        ) { text in
            guard
                let labels = TenantID.values(
                    in: text,
                    { try? SettingType<String>.labelName.parse($0) }
                ),
                labels.values.allSatisfy({ $0.count == 1 && !$0[0].contains(/["']/) })
            else { return nil }
            return labels.mapValues { $0[0] }
        } format: {
            $0.map { "\($0)=\($1)" }.sorted().joined(separator: ",")
        }
    }
}
