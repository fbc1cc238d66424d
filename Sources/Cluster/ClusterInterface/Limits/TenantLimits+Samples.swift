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
            The out-of-order window: samples out of order are accepted if they are at most this old; 0 \
            accepts only samples in order. A large window allows backfilling data of any age.
            """
        ),
        LimitDefinition(
            "maxSampleAge",
            .duration(\.maxSampleAgeMilliseconds, .zero ... .days(3650)),
            usedBy: [.distributor, .ingester],
            isUnlimitedAtZero: true,
            refusals: ["greater_than_max_sample_age", "exemplar_too_old"],
            "Samples older than this are refused, even if they are in order; 0 is no limit."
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
            Maximum number of exemplars that each ingester keeps in memory for a tenant. A new one replaces the \
            oldest, which queries then read from blocks. 0 keeps none, unless `limits.maxGlobalExemplars` is set.
            """
        ),
        LimitDefinition(
            "maxGlobalExemplars",
            .number(\.maxGlobalExemplars, 0...100_000_000),
            usedBy: [.distributor, .ingester],
            externalName: "max_global_exemplars_per_user",
            """
            Maximum number of exemplars that all ingesters together keep in memory for a tenant, replicas counted \
            once. Each ingester keeps its share, and at most `limits.maxExemplars` unless that is 0. With 0 here, only \
            `limits.maxExemplars` counts.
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
            Maximum number of metrics whose metadata (type, help, unit) each ingester keeps; 0 is no limit, but no \
            ingester keeps that of more than 1000000. Further metadata is dropped; samples are accepted all the same.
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
            Maximum number of metrics whose metadata all ingesters together keep, replicas counted once; 0 is no \
            limit. Each ingester applies its share.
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
            Maximum number of distinct metadata entries that each ingester keeps for one metric, if its senders \
            disagree; 0 is no limit, but no ingester keeps more than 1000. An entry that no sender has repeated for 15 \
            minutes makes room for a new one.
            """
        ),
        LimitDefinition(
            "maxGlobalMetadataPerMetric",
            .number(\.maxGlobalMetadataPerMetric, 0...1000),
            usedBy: [.distributor, .ingester],
            isUnlimitedAtZero: true,
            refusals: ["per_metric_metadata_limit"],
            """
            Another name for `limits.maxMetadataPerMetric`, as a metric's metadata is always on the same \
            ingesters. If both are set, the smaller one counts; 0 is no limit.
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
            Number of samples that a distributor accepts at once after a pause; 0 is two seconds' worth of the rate. A \
            larger single request is accepted after a pause too, and makes the next ones wait longer.
            """
        ),
        LimitDefinition(
            "ingestionRateStrategy",
            .choice(\.sharesIngestionRate, whenFalse: "local", whenTrue: "global"),
            usedBy: [.distributor],
            cortexDefault: "local",
            """
            Whether `limits.ingestionRate` is for each distributor (`local`) or for all together \
            (`global`), which then accept equal shares of it.
            """
        ),
        LimitDefinition(
            "blockWrites",
            .boolean(\.blockWrites),
            usedBy: [.distributor],
            refusals: ["writes_blocked"],
            """
            Whether all write requests are refused, with status 403. Senders such as Prometheus then drop the samples. \
            Samples of rules and of the server itself are refused too.
            """
        ),
    ]
}
