internal import ClusterInterface
internal import OTLP

extension OTLPOptions {
    /// The options that a tenant's limits ask for.
    init(_ limits: OTLPLimits) {
        self.init()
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
    }
}
