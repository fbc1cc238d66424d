internal import ClusterInterface
internal import JSONCoding
internal import MetricsModel

extension AppliedRetention: BucketDocument {
    init?(_ json: JSON) {
        guard let name = json["tenant"]?.string, let tenant = try? TenantID(name),
            let text = json["policy"]?.string, let time = json["appliedAt"]?.integer
        else { return nil }
        self.init(tenant: tenant, text: text, time: time)
    }

    var json: JSON { ["tenant": tenant.name, "policy": text, "appliedAt": time] }
}
