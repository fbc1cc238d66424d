/// The OTLP message types, each with the JSON names of the fields that the translator uses.
enum JSONSchema: Int, CaseIterable {
    case request, resourceMetrics, resource, scopeMetrics, scope, metric
    case numbers, histograms, exponentialHistograms, summaries
    case numberPoint, histogramPoint, exponentialPoint, summaryPoint
    case buckets, quantile, exemplar, keyValue, anyValue, list, map

    /// The type of a field in protobuf.
    enum Kind {
        case message(JSONSchema)
        case string, base64, hex, bool, double, fixed64, sfixed64, uint64, int64, sint32,
            temporality
    }

    struct Field {
        let name: StaticString
        let number: UInt64
        let kind: Kind
        let isRepeated: Bool

        init(_ name: StaticString, _ number: UInt64, _ kind: Kind) {
            (self.name, self.number, self.kind, isRepeated) = (name, number, kind, false)
        }

        init(_ name: StaticString, _ number: UInt64, listOf kind: Kind) {
            (self.name, self.number, self.kind, isRepeated) = (name, number, kind, true)
        }
    }

    private static let tables = allCases.map(\.definition)

    var fields: [Field] { Self.tables[rawValue] }

    private var definition: [Field] {
        func attributes(_ number: UInt64) -> Field {
            Field("attributes", number, listOf: .message(.keyValue))
        }
        func exemplars(_ number: UInt64) -> Field {
            Field("exemplars", number, listOf: .message(.exemplar))
        }
        func points(_ schema: JSONSchema) -> Field {
            Field("dataPoints", 1, listOf: .message(schema))
        }
        let temporality = Field("aggregationTemporality", 2, .temporality)
        let times = [Field("startTimeUnixNano", 2, .fixed64), Field("timeUnixNano", 3, .fixed64)]
        let totals = times + [Field("count", 4, .fixed64), Field("sum", 5, .double)]
        return switch self {
        case .request: [Field("resourceMetrics", 1, listOf: .message(.resourceMetrics))]
        case .resourceMetrics:
            [
                Field("resource", 1, .message(.resource)),
                Field("scopeMetrics", 2, listOf: .message(.scopeMetrics)),
                Field("instrumentationLibraryMetrics", 1000, listOf: .message(.scopeMetrics)),
            ]
        case .resource: [attributes(1)]
        case .scopeMetrics:
            [
                Field("scope", 1, .message(.scope)), Field("metrics", 2, listOf: .message(.metric)),
                Field("schemaUrl", 3, .string),
                Field("instrumentationLibrary", 1, .message(.scope)),
            ]
        case .scope: [Field("name", 1, .string), Field("version", 2, .string), attributes(3)]
        case .metric:
            [
                Field("name", 1, .string), Field("description", 2, .string),
                Field("unit", 3, .string),
                Field("gauge", 5, .message(.numbers)), Field("sum", 7, .message(.numbers)),
                Field("histogram", 9, .message(.histograms)),
                Field("exponentialHistogram", 10, .message(.exponentialHistograms)),
                Field("summary", 11, .message(.summaries)),
            ]
        case .numbers: [points(.numberPoint), temporality, Field("isMonotonic", 3, .bool)]
        case .histograms: [points(.histogramPoint), temporality]
        case .exponentialHistograms: [points(.exponentialPoint), temporality]
        case .summaries: [points(.summaryPoint)]
        case .numberPoint:
            times + [
                Field("asDouble", 4, .double), exemplars(5), Field("asInt", 6, .sfixed64),
                attributes(7),
                Field("flags", 8, .uint64),
            ]
        case .histogramPoint:
            totals + [
                Field("bucketCounts", 6, listOf: .fixed64),
                Field("explicitBounds", 7, listOf: .double),
                exemplars(8), attributes(9), Field("flags", 10, .uint64),
            ]
        case .exponentialPoint:
            totals + [
                attributes(1), Field("scale", 6, .sint32), Field("zeroCount", 7, .fixed64),
                Field("positive", 8, .message(.buckets)), Field("negative", 9, .message(.buckets)),
                Field("flags", 10, .uint64), exemplars(11),
            ]
        case .summaryPoint:
            totals + [
                Field("quantileValues", 6, listOf: .message(.quantile)), attributes(7),
                Field("flags", 8, .uint64),
            ]
        case .buckets: [Field("offset", 1, .sint32), Field("bucketCounts", 2, listOf: .uint64)]
        case .quantile: [Field("quantile", 1, .double), Field("value", 2, .double)]
        case .exemplar:
            [
                Field("timeUnixNano", 2, .fixed64), Field("asDouble", 3, .double),
                Field("spanId", 4, .hex),
                Field("traceId", 5, .hex), Field("asInt", 6, .sfixed64),
                Field("filteredAttributes", 7, listOf: .message(.keyValue)),
            ]
        case .keyValue: [Field("key", 1, .string), Field("value", 2, .message(.anyValue))]
        case .anyValue:
            [
                Field("stringValue", 1, .string), Field("boolValue", 2, .bool),
                Field("intValue", 3, .int64),
                Field("doubleValue", 4, .double), Field("arrayValue", 5, .message(.list)),
                Field("kvlistValue", 6, .message(.map)), Field("bytesValue", 7, .base64),
            ]
        case .list: [Field("values", 1, listOf: .message(.anyValue))]
        case .map: [Field("values", 1, listOf: .message(.keyValue))]
        }
    }
}
