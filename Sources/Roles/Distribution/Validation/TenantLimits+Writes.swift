public import ClusterInterface
internal import MetricsModel

/// The write limits that follow from a tenant's limits.
extension TenantLimits {
    /// The labels that identify HA clusters and replicas; nil if there is no deduplication.
    public var highAvailability: HALabels? {
        get {
            // The two labels must differ. Otherwise each HA replica would count as a separate cluster, and removing the
            // replica label would also remove the cluster label.
            guard acceptHASamples, ByteString(haClusterLabel) != ByteString(haReplicaLabel) else {
                return nil
            }
            return HALabels(
                cluster: haClusterLabel,
                replica: haReplicaLabel,
                maximumClusters: haMaxClusters
            )
        }
        @available(*, deprecated, message: "set acceptHASamples and the limits that begin with ha")
        set {
            acceptHASamples = newValue != nil
            guard let newValue else { return }
            haClusterLabel = String(decoding: newValue.cluster, as: UTF8.self)
            haReplicaLabel = String(decoding: newValue.replica, as: UTF8.self)
            haMaxClusters = newValue.maximumClusters
        }
    }

    /// A hash of the label limits; when it changes, known series are validated again.
    var validationSalt: UInt64 {
        var salt: UInt64 = 0x243f_6a88_85a3_08d3
        for limit in [
            maxLabelNamesPerSeries, maxLabelNameLength, maxLabelValueLength, maxLabelsSize,
        ] {
            salt = (salt ^ UInt64(bitPattern: Int64(limit))) &* 0x9e37_79b9_7f4a_7c15
            salt ^= salt >> 29
        }
        return salt
    }

    /// The earliest and latest timestamps that are accepted, both included.
    func acceptedTimestamps(now: Int64) -> ClosedRange<Int64> {
        let (latest, isTooLate) = now.addingReportingOverflow(creationGracePeriodMilliseconds)
        var earliest = CalendarDate.year2000
        if maxSampleAgeMilliseconds > 0 {
            let (oldest, isTooEarly) = now.subtractingReportingOverflow(maxSampleAgeMilliseconds)
            if !isTooEarly { earliest = max(earliest, oldest) }
        }
        return earliest...max(earliest, isTooLate ? Int64.max : latest)
    }
}
