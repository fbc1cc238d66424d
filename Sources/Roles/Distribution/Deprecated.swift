public import ClusterInterface
internal import MetricsModel

extension Distributor {
    @available(*, deprecated, message: "name the tenant")
    public func enter() throws(PushError) { try enter(.anonymous) }

    @available(*, deprecated, message: "name the tenant")
    public func leave() { leave(.anonymous) }
}

/// The name that the public signatures of this target use for ``TenantLimits``.
public typealias WriteLimits = TenantLimits

extension TenantLimits {
    @available(*, deprecated, message: "use the limits themselves")
    public init(_ limits: TenantLimits) { self = limits }

    @available(*, deprecated, renamed: "maxLabelNamesPerSeries")
    public var maximumLabelNamesPerSeries: Int {
        get { maxLabelNamesPerSeries }
        set { maxLabelNamesPerSeries = newValue }
    }

    @available(*, deprecated, renamed: "maxLabelNameLength")
    public var maximumLabelNameLength: Int {
        get { maxLabelNameLength }
        set { maxLabelNameLength = newValue }
    }

    @available(*, deprecated, renamed: "maxLabelValueLength")
    public var maximumLabelValueLength: Int {
        get { maxLabelValueLength }
        set { maxLabelValueLength = newValue }
    }

    @available(*, deprecated, renamed: "maxLabelsSize")
    public var maximumLabelsSize: Int {
        get { maxLabelsSize }
        set { maxLabelsSize = newValue }
    }

    @available(*, deprecated, renamed: "maxMetadataLength")
    public var maximumMetadataLength: Int {
        get { maxMetadataLength }
        set { maxMetadataLength = newValue }
    }

    @available(*, deprecated, renamed: "maxSeries")
    public var maximumSeries: Int {
        get { maxSeries }
        set { maxSeries = newValue }
    }

    @available(*, deprecated, renamed: "maxGlobalSeries")
    public var maximumGlobalSeries: Int {
        get { maxGlobalSeries }
        set { maxGlobalSeries = newValue }
    }

    @available(*, deprecated, renamed: "maxSeriesPerMetric")
    public var maximumSeriesPerMetric: Int {
        get { maxSeriesPerMetric }
        set { maxSeriesPerMetric = newValue }
    }

    @available(*, deprecated, renamed: "maxGlobalSeriesPerMetric")
    public var maximumGlobalSeriesPerMetric: Int {
        get { maxGlobalSeriesPerMetric }
        set { maxGlobalSeriesPerMetric = newValue }
    }

    @available(*, deprecated, renamed: "maxMetadata")
    public var maximumMetadata: Int {
        get { maxMetadata }
        set { maxMetadata = newValue }
    }

    @available(*, deprecated, renamed: "maxGlobalMetadata")
    public var maximumGlobalMetadata: Int {
        get { maxGlobalMetadata }
        set { maxGlobalMetadata = newValue }
    }

    @available(*, deprecated, renamed: "maxMetadataPerMetric")
    public var maximumMetadataPerMetric: Int {
        get { maxMetadataPerMetric }
        set { maxMetadataPerMetric = newValue }
    }

    @available(*, deprecated, renamed: "maxGlobalMetadataPerMetric")
    public var maximumGlobalMetadataPerMetric: Int {
        get { maxGlobalMetadataPerMetric }
        set { maxGlobalMetadataPerMetric = newValue }
    }

    @available(*, deprecated, message: "use maxSampleAgeMilliseconds, where 0 is no limit")
    public var maximumSampleAgeMilliseconds: Int64? {
        get { maxSampleAgeMilliseconds > 0 ? maxSampleAgeMilliseconds : nil }
        set { maxSampleAgeMilliseconds = newValue ?? 0 }
    }
}
