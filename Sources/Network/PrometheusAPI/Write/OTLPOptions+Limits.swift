package import ClusterInterface
package import OTLP

extension OTLPOptions {
    /// Creates the OTLP options from a tenant's limits.
    ///
    /// - Parameter now: The current time in milliseconds since the Unix epoch.
    package init(_ tenant: TenantLimits, now: Int64) {
        self.init()
        let (latest, isBeyond) = now.addingReportingOverflow(tenant.creationGracePeriodMilliseconds)
        if !isBeyond { latestTime = latest }
        // Drop labels here only if the tenant has no relabeling rules. Those rules have to run before labels are
        // dropped, because they may need the labels to tell series apart.
        if tenant.metricRelabelConfigs.isEmpty { droppedLabels = tenant.dropLabels }
        let limits = tenant.otlp
        translationStrategy =
            limits.translationStrategy.first.flatMap(TranslationStrategy.init(rawValue:))
            ?? (limits.addsSuffixes
                ? .underscoreEscapingWithSuffixes : .underscoreEscapingWithoutSuffixes)
        promotedResourceAttributes = limits.promotedResourceAttributes
        promotesAllResourceAttributes = limits.promotesAllResourceAttributes
        ignoredResourceAttributes = limits.ignoredResourceAttributes
        keepsIdentifyingResourceAttributes = limits.keepsIdentifyingResourceAttributes
        convertsHistogramsToNHCB = limits.convertsHistogramsToNHCB
        promotesScopeMetadata = limits.promotesScopeMetadata
        sanitizesLeadingUnderscores = limits.sanitizesLeadingUnderscores
        preservesMultipleUnderscores = limits.preservesMultipleUnderscores
        addsTypeAndUnitLabels = limits.addsTypeAndUnitLabels
        addsZeroAtStart = limits.addsZeroAtStart
        marksDeltas = !limits.leavesDeltasUnmarked
        marksSenders = true
    }
}
