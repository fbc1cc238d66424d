/// Makes random requests of OTLP with metrics of all kinds, colliding names, and fields in any order.
package struct OTLPGenerator {
    package typealias Message = [OTLPField]

    private static let kinds = [
        ("gauge", 5), ("sum", 7), ("histogram", 9), ("exponentialHistogram", 10), ("summary", 11),
    ]
    private static let keys = [
        "a.b", "a_b", "A", "le", "job", "__name__", "zone", "_x", "9", "quantile", "service.name",
        "é.a", "..",
    ]

    private var random: SeededGenerator
    /// In nanoseconds; no two points have the same time.
    private var time: UInt64 = 1_700_000_000_000_000_000

    package init(seed: UInt64) { random = SeededGenerator(seed: seed) }

    /// A request, and for each of its points a request that has only this point.
    package mutating func request() -> (whole: Message, single: [Message]) {
        var (resources, single) = ([Message](), [Message]())
        for _ in 0..<pick([1, 2, 3]) {
            let resource = OTLPField("resource", 1, .message([attributes(1)]))
            var scopes: [Message] = []
            for _ in 0..<pick([1, 2]) {
                let scope = OTLPField(
                    "scope",
                    1,
                    .message([OTLPField("name", 1, .string(pick(["", "lib"]))), attributes(3)])
                )
                var metrics: [Message] = []
                for _ in 0..<pick([1, 2, 3]) {
                    let (metric, points) = metric()
                    metrics.append(metric(points))
                    for point in points {
                        let scopes = [
                            [scope, OTLPField("metrics", 2, messages: [metric([point])])]
                        ]
                        single.append([
                            OTLPField(
                                "resourceMetrics",
                                1,
                                messages: [
                                    [resource, OTLPField("scopeMetrics", 2, messages: scopes)]
                                ]
                            )
                        ])
                    }
                }
                scopes.append(
                    [scope, OTLPField("metrics", 2, messages: metrics)].shuffled(using: &random)
                )
            }
            resources.append(
                [resource, OTLPField("scopeMetrics", 2, messages: scopes)].shuffled(using: &random)
            )
        }
        return ([OTLPField("resourceMetrics", 1, messages: resources)], single)
    }

    private mutating func pick<Item>(_ items: [Item]) -> Item {
        items[Int.random(in: items.indices, using: &random)]
    }

    /// Generates a random metric and its points.
    ///
    /// - Returns: A function that builds the metric with the points passed to it, and the list of all generated points.
    private mutating func metric() -> (([Message]) -> Message, [Message]) {
        let (kind, number) = pick(Self.kinds)
        let head = [
            OTLPField("name", 1, .string(pick(["m", "http.total", "1é", "."]))),
            OTLPField("unit", 3, .string(pick(["", "1", "By/s", "{x}"]))),
        ]
        let traits = [
            OTLPField("aggregationTemporality", 2, .varint(pick([0, 1, 1, 2, 2, 2]))),
            OTLPField("isMonotonic", 3, .bool(pick([true, false]))),
        ]
        let points = (0..<pick([0, 1, 2, 4])).map { _ in point(of: kind).shuffled(using: &random) }
        return (
            {
                [
                    OTLPField(
                        kind,
                        number,
                        .message([OTLPField("dataPoints", 1, messages: $0)] + traits)
                    )
                ] + head
            }, points
        )
    }

    private mutating func point(of kind: String) -> Message {
        time += 1_000_000_000
        let counts = (0..<pick([0, 1, 3, 4])).map { _ -> UInt64 in pick([0, 1, 300]) }
        let bounds = counts.indices.dropLast().map {
            OTLPField.Value.double(Double($0) + pick([0, 0.25]))
        }
        let flags = OTLPField.Value.varint(pick([0, 0, 0, 0, 1]))
        var fields = [OTLPField("timeUnixNano", 3, .fixed(time))]
        if pick([true, false]) {
            fields.append(OTLPField("startTimeUnixNano", 2, .fixed(time - 5_000_000_000)))
        }
        guard kind != "gauge", kind != "sum" else {
            let value = pick([
                OTLPField("asDouble", 4, .double(0.1)), OTLPField("asInt", 6, .fixed(7)),
            ])
            return fields + [value, exemplars(5), attributes(7), OTLPField("flags", 8, flags)]
        }
        fields.append(OTLPField("count", 4, .fixed(counts.reduce(0, +))))
        if pick([true, false]) { fields.append(OTLPField("sum", 5, .double(1e21))) }
        switch kind {
        case "histogram":
            return fields + [
                OTLPField("bucketCounts", 6, .list(counts.map { .fixed($0) })),
                OTLPField("explicitBounds", 7, .list(bounds)),
                exemplars(8), attributes(9), OTLPField("flags", 10, flags),
            ]
        case "summary":
            let quantiles = bounds.map {
                [OTLPField("quantile", 1, $0), OTLPField("value", 2, $0)]
            }
            return fields + [
                OTLPField("quantileValues", 6, messages: quantiles), attributes(7),
                OTLPField("flags", 8, flags),
            ]
        default:
            let (side, number) = pick([("positive", 8), ("negative", 9)])
            let buckets = [
                OTLPField("offset", 1, .signed(pick([-3, 0, 1000]))),
                OTLPField("bucketCounts", 2, .list(counts.map { .varint($0) })),
            ]
            return fields + [
                attributes(1), OTLPField("scale", 6, .signed(pick([-5, -4, 0, 20]))),
                OTLPField(side, number, .message(buckets)),
                OTLPField("flags", 10, flags), exemplars(11),
            ]
        }
    }

    private mutating func exemplars(_ number: Int) -> OTLPField {
        let exemplars = (0..<pick([0, 0, 2])).map { _ in
            [
                OTLPField("asDouble", 3, .double(pick([0.1, 1.1, 9]))),
                attributes(7, name: "filteredAttributes"),
            ]
        }
        return OTLPField("exemplars", number, messages: exemplars)
    }

    private mutating func attributes(
        _ number: Int,
        name: String = "attributes",
        depth: Int = 0
    ) -> OTLPField {
        // Half of the attribute lists use the same keys, so that a point often has the same keys as the previous point.
        let keys =
            pick([true, false])
            ? ["zone", "a.b"] : (0..<pick([0, 1, 4])).map { _ in pick(Self.keys) }
        let attributes = keys.map {
            [
                OTLPField("key", 1, .string($0)),
                OTLPField("value", 2, .message(value(depth: depth))),
            ]
        }
        return OTLPField(name, number, messages: attributes)
    }

    private mutating func value(depth: Int) -> Message {
        switch pick(Array(0..<(depth < 2 ? 12 : 10))) {
        case 0: []
        case 1: [OTLPField("boolValue", 2, .bool(true))]
        case 2: [OTLPField("intValue", 3, .varint(pick([0, 404])))]
        case 3: [OTLPField("doubleValue", 4, .double(1e-7))]
        case 10:
            [
                OTLPField(
                    "arrayValue",
                    5,
                    .message([OTLPField("values", 1, messages: [value(depth: depth + 1)])])
                )
            ]
        case 11:
            [
                OTLPField(
                    "kvlistValue",
                    6,
                    .message([attributes(1, name: "values", depth: depth + 1)])
                )
            ]
        default:
            [
                OTLPField(
                    "stringValue",
                    1,
                    .string(pick(["", "x", "ü", String(repeating: "y", count: 125)]))
                )
            ]
        }
    }
}
