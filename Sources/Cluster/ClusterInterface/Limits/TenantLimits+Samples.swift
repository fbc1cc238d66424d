extension TenantLimits {
    /// The validation and volume limits for samples, exemplars and metadata.
    static let sampleLimits: [LimitDefinition] = [
        LimitDefinition(
            "maxLabelNamesPerSeries",
            .number(\.maxLabelNamesPerSeries, 1...1000),
            usedBy: [.distributor],
            refusals: ["max_label_names_per_series"],
            cortexDefault: "30",
            "Maximum number of labels per series, including the metric name."
        ),
        LimitDefinition(
            "maxLabelNameLength",
            .number(\.maxLabelNameLength, 1...65_536),
            usedBy: [.distributor],
            refusals: ["label_name_too_long"],
            "Maximum length of a label name in bytes."
        ),
        LimitDefinition(
            "maxLabelValueLength",
            .number(\.maxLabelValueLength, 1...65_536),
            usedBy: [.distributor],
            refusals: ["label_value_too_long"],
            "Maximum length of a label value in bytes."
        ),
        LimitDefinition(
            "maxLabelsSize",
            .number(\.maxLabelsSize, 0...16_777_216),
            usedBy: [.distributor],
            externalName: "max_labels_size_bytes",
            isUnlimitedAtZero: true,
            refusals: ["labels_size_bytes_exceeded"],
            "Maximum total size in bytes of the label names and values of a series; 0 is no limit."
        ),
        LimitDefinition(
            "lateWindow",
            .duration(\.lateWindowMilliseconds, .zero ... .days(3650)),
            usedBy: [.distributor, .ingester],
            externalName: "out_of_order_time_window",
            refusals: ["sample-out-of-order", "sample-too-old"],
            cortexDefault: "0",
            """
            The out-of-order window. Out-of-order samples are accepted if they are at most this old; with 0, all of \
            them are refused. A large window allows backfilling old data.
            """
        ),
        LimitDefinition(
            "maxSampleAge",
            .duration(\.maxSampleAgeMilliseconds, .zero ... .days(3650)),
            usedBy: [.distributor, .ingester],
            isUnlimitedAtZero: true,
            refusals: ["greater_than_max_sample_age", "exemplar_too_old"],
            """
            Samples older than this are refused, even if they are in order. 0 is no limit, but samples from before the \
            year 2000 are always refused.
            """
        ),
        LimitDefinition(
            "creationGracePeriod",
            .duration(\.creationGracePeriodMilliseconds, .zero ... .days(7)),
            usedBy: [.distributor, .ingester],
            refusals: ["too_far_in_future", "exemplar_too_far_in_future"],
            "Samples with a timestamp further in the future than this are refused."
        ),
        LimitDefinition(
            "maxExemplars",
            .number(\.maxExemplars, 0...10_000_000),
            usedBy: [.distributor, .ingester],
            isNoneBelowZero: true,
            cortexDefault: "0",
            cortexZero: .init(
                here: "none",
                inCortex: "the default",
                instead: nil
            ),
            """
            Maximum number of exemplars that each ingester keeps in memory for a tenant. At the limit, the oldest \
            exemplars leave memory, and queries read them from blocks. If both this limit and \
            `limits.maxGlobalExemplars` are 0, no exemplars are kept.
            """
        ),
        LimitDefinition(
            "maxGlobalExemplars",
            .number(\.maxGlobalExemplars, 0...100_000_000),
            usedBy: [.distributor, .ingester],
            externalName: "max_global_exemplars_per_user",
            """
            Maximum number of exemplars that all ingesters together keep in memory for a tenant, replicas counted \
            once. The limit is divided among the ingesters. If `limits.maxExemplars` is above 0 too, each ingester \
            applies the stricter limit. 0 turns the global limit off.
            """
        ),
        LimitDefinition(
            "maxMetadata",
            .number(\.maxMetadata, 0...1_000_000),
            usedBy: [.distributor, .ingester],
            externalName: "max_metadata_per_user",
            isUnlimitedAtZero: true,
            isForEachIngester: true,
            refusals: ["per_user_metadata_limit"],
            """
            Maximum number of metrics for which each ingester keeps metadata (type, help, unit). 0 is no limit \
            other than the built-in maximum of 1000000. The metadata of further metrics is dropped, but their samples \
            are accepted.
            """
        ),
        LimitDefinition(
            "maxGlobalMetadata",
            .number(\.maxGlobalMetadata, 0...100_000_000),
            usedBy: [.distributor, .ingester],
            externalName: "max_global_metadata_per_user",
            isUnlimitedAtZero: true,
            refusals: ["per_user_metadata_limit"],
            """
            Maximum number of metrics with metadata in all ingesters together. Replicas count once, and 0 is no \
            limit. The limit is divided among the ingesters.
            """
        ),
        LimitDefinition(
            "maxMetadataPerMetric",
            .number(\.maxMetadataPerMetric, 0...1000),
            usedBy: [.distributor, .ingester],
            isUnlimitedAtZero: true,
            isForEachIngester: true,
            refusals: ["per_metric_metadata_limit"],
            """
            Maximum number of distinct metadata entries, such as different help texts, that each ingester keeps for \
            one metric. 0 is no limit other than the built-in maximum of 1000. At the limit, a new entry can replace \
            an entry that no client has sent for 15 minutes.
            """
        ),
        LimitDefinition(
            "maxGlobalMetadataPerMetric",
            .number(\.maxGlobalMetadataPerMetric, 0...1000),
            usedBy: [.distributor, .ingester],
            isUnlimitedAtZero: true,
            refusals: ["per_metric_metadata_limit"],
            """
            This limit has the same effect as `limits.maxMetadataPerMetric`, because all metadata of a metric goes to \
            the same ingesters. If both are set, the smaller one applies; 0 is no limit.
            """
        ),
        LimitDefinition(
            "maxMetadataLength",
            .number(\.maxMetadataLength, 1...1024),
            usedBy: [.distributor],
            refusals: ["metric_name_too_long", "help_too_long", "unit_too_long"],
            "Maximum length in bytes of each metadata field: metric name, help text and unit."
        ),
        LimitDefinition(
            "ingestionRate",
            .number(\.ingestionRate, 0...1_000_000_000),
            usedBy: [.distributor],
            isUnlimitedAtZero: true,
            refusals: ["rate_limited"],
            cortexDefault: "25000",
            cortexZero: .init(
                here: "no limit",
                inCortex: "that nothing passes",
                instead: "blockWrites"
            ),
            """
            Maximum number of samples and native histograms accepted per second; 0 is no limit. A request above the \
            rate is refused as a whole with status 429 and a `Retry-After` header.
            """
        ),
        LimitDefinition(
            "ingestionBurstSize",
            .number(\.ingestionBurstSize, 0...1_000_000_000),
            usedBy: [.distributor],
            cortexDefault: "50000",
            cortexZero: .init(
                here: "what two seconds bring",
                inCortex: "that nothing passes",
                instead: "blockWrites"
            ),
            """
            Size in samples of the token bucket with which a distributor enforces `limits.ingestionRate`; 0 is two \
            seconds' worth of the rate. A request with more samples is still accepted if the bucket is full, but later \
            requests are then refused until the bucket has refilled enough.
            """
        ),
        LimitDefinition(
            "ingestionRateStrategy",
            .choice(\.sharesIngestionRate, whenFalse: "local", whenTrue: "global"),
            usedBy: [.distributor],
            cortexDefault: "local",
            """
            With `local`, each distributor accepts the full `limits.ingestionRate`. With `global`, the rate is divided \
            equally among the distributors.
            """
        ),
        LimitDefinition(
            "blockWrites",
            .boolean(\.blockWrites),
            usedBy: [.distributor],
            refusals: ["writes_blocked"],
            """
            Whether all write requests are refused, with status 403. Senders such as Prometheus then drop the samples. \
            Samples from rules and from Engram's self-monitoring are refused too.
            """
        ),
    ]
}
