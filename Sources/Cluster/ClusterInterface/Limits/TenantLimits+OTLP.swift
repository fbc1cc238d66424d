/// How the metrics of OpenTelemetry become series; the defaults are those of Prometheus.
package struct OTLPLimits: Sendable, Equatable {
    /// The name of the translation strategy, as a list of at most one word.
    ///
    /// If the list is empty, ``addsSuffixes`` selects the strategy.
    package var translationStrategy: [String] = []
    package var addsSuffixes = true
    package var promotedResourceAttributes: [String] = []
    package var promotesAllResourceAttributes = false
    package var ignoredResourceAttributes: [String] = []
    package var keepsIdentifyingResourceAttributes = false
    package var convertsHistogramsToNHCB = false
    package var promotesScopeMetadata = false
    package var sanitizesLeadingUnderscores = true
    package var preservesMultipleUnderscores = true
    package var addsTypeAndUnitLabels = false
    package var addsZeroAtStart = false
    package var leavesDeltasUnmarked = false
}

extension TenantLimits {
    static let otlpLimits: [LimitDefinition] = [
        LimitDefinition(
            "otelTranslationStrategy",
            .words(
                \.otlp.translationStrategy,
                of: [
                    "UnderscoreEscapingWithSuffixes", "UnderscoreEscapingWithoutSuffixes",
                    "NoUTF8EscapingWithSuffixes", "NoTranslation",
                ]
            ),
            usedBy: [.distributor],
            takesOneWord: true,
            """
            How OTLP names are translated to Prometheus names: whether special characters such as dots become \
            underscores, and whether unit and type suffixes are added. If this is empty, special characters become \
            underscores, and `limits.otelMetricSuffixesEnabled` controls the suffixes.
            """
        ),
        otlpSwitch(
            "otelMetricSuffixesEnabled",
            \.otlp.addsSuffixes,
            """
            Whether the names of OTLP metrics get suffixes such as `_seconds_total`. This setting is ignored if \
            `limits.otelTranslationStrategy` is set. Mimir adds no suffixes by default.
            """
        ),
        LimitDefinition(
            "otelPromoteResourceAttributes",
            .words(\.otlp.promotedResourceAttributes, of: []),
            usedBy: [.distributor],
            externalName: "promote_resource_attributes",
            otherNames: ["promote_otel_resource_attributes"],
            "OTLP resource attributes, such as `k8s.pod.name`, that become labels of every series."
        ),
        otlpSwitch(
            "otelPromoteAllResourceAttributes",
            \.otlp.promotesAllResourceAttributes,
            "Whether all OTLP resource attributes become labels of every series."
        ),
        LimitDefinition(
            "otelIgnoreResourceAttributes",
            .words(\.otlp.ignoredResourceAttributes, of: []),
            usedBy: [.distributor],
            """
            OTLP resource attributes that are never promoted to series labels, even with \
            `limits.otelPromoteAllResourceAttributes`.
            """
        ),
        otlpSwitch(
            "otelKeepIdentifyingResourceAttributes",
            \.otlp.keepsIdentifyingResourceAttributes,
            """
            Whether `target_info` keeps the OTLP resource attributes from which the labels `job` and `instance` are \
            derived.
            """
        ),
        otlpSwitch(
            "otelPromoteScopeMetadata",
            \.otlp.promotesScopeMetadata,
            "Whether the name, version and attributes of an OTLP scope become labels named `otel_scope_…`."
        ),
        otlpSwitch(
            "otelConvertHistogramsToNhcb",
            \.otlp.convertsHistogramsToNHCB,
            "Whether OTLP histograms with explicit bounds become native histograms with custom buckets."
        ),
        otlpSwitch(
            "otelLabelNameUnderscoreSanitization",
            \.otlp.sanitizesLeadingUnderscores,
            """
            Whether OTLP attribute names that begin with a single underscore get the prefix `key`, so that `_a` \
            becomes the label `key_a`.
            """
        ),
        otlpSwitch(
            "otelLabelNamePreserveMultipleUnderscores",
            \.otlp.preservesMultipleUnderscores,
            """
            Whether consecutive underscores are kept in label names translated from OTLP, so that the attribute `a..b` \
            becomes `a__b` instead of `a_b`.
            """
        ),
        LimitDefinition(
            "otelTypeAndUnitLabels",
            .boolean(\.otlp.addsTypeAndUnitLabels),
            usedBy: [.distributor],
            externalName: "enable_type_and_unit_labels",
            "Whether series received over OTLP get the labels `__type__` and `__unit__`."
        ),
        otlpSwitch(
            "otelCreatedTimestampZeroIngestionEnabled",
            \.otlp.addsZeroAtStart,
            """
            Whether a new cumulative OTLP counter or histogram gets a sample of 0 at its start \
            time, so that `increase` counts its first value. This applies only if the start time \
            is at most 5 minutes before the data point.
            """
        ),
        otlpSwitch(
            "otelNativeDeltaIngestion",
            \.otlp.leavesDeltasUnmarked,
            """
            Whether OTLP metrics with delta temporality are stored the way Prometheus and Mimir store them: without \
            the label `__temporality__`. Queries of these metrics must then use `sum_over_time` instead of `increase`.
            """
        ),
    ]

    private static func otlpSwitch(
        _ name: String,
        _ property: LimitDefinition.Property<Bool>,
        _ documentation: String
    ) -> LimitDefinition {
        LimitDefinition(name, .boolean(property), usedBy: [.distributor], documentation)
    }
}
