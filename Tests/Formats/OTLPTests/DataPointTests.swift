import MetricsModel
import OTLP
import Testing

@Suite struct DataPointTests {
    private static let buckets = "'count':6,'sum':9,'explicitBounds':[0.5,2],'bucketCounts':[1,2,3]"

    @Test func `a histogram becomes cumulative buckets, each with its exemplars`() throws {
        let exemplars =
            "'exemplars':[{'asInt':7,'spanId':'00000000000000AB'},{'asDouble':0.5},{'spanId':''}]"
        let point = Sent.point(
            "\(Self.buckets),\(exemplars),\(Sent.attributes(["A": "1", "le": "own", "z": "2"]))"
        )
        let translated = try Translated(json: Sent.metrics(Sent.metric("histogram", [point])))
        #expect(
            translated.lines == [
                "m_sum{A=1,le=own,z=2} 9", "m_count{A=1,le=own,z=2} 6",
                "m_bucket{A=1,le=0.5,z=2} 1",
                "m_bucket{A=1,le=2,z=2} 3", "m_bucket{A=1,le=+Inf,z=2} 6",
            ]
        )
        #expect(translated.rows.map { $0.exemplars.map(\.value) } == [[], [], [0.5], [], [7]])
        let last = Exemplar(labels: ["span_id": "00000000000000ab"], timestamp: 1_000_000, value: 7)
        #expect(translated.rows.last?.exemplars == [last])
        #expect(
            translated.counts.warning == #"metric "m": an exemplar is left out: it has no value"#
        )
    }

    @Test(
        arguments: [
            (3, -2, "0,1,0,2,0", [0, 1, 2], [1, 0, 2]),
            (10, -5, "1,1,0,0,0,0,0,0,0,1", [-1, 0, 1, 2], [1, 1, 0, 1]),
            (2_000_000_000, -1, "1,2", [0, 1], [1, 2]),
        ] as [(Int, Int, String, [Int32], [Double])]
    )
    func `exponential buckets move by one, and are merged down to schema 8`(
        scale: Int,
        offset: Int,
        sent: String,
        indexes: [Int32],
        counts: [Double]
    ) throws {
        let point = Sent.point(
            "'count':3,'scale':\(scale),'negative':{'offset':\(offset),'bucketCounts':[\(sent)]}"
        )
        let histogram = try Translated(
            json: Sent.metrics(Sent.metric("exponentialHistogram", [point]))
        ).rows.first?.histogram
        #expect(histogram?.schema == Int8(min(scale, 8)))
        #expect(histogram?.negative == Histogram.Buckets(indexes: indexes, counts: counts))
    }

    @Test func `a young count gets a zero at its start if that is asked for`() throws {
        let young = Sent.point(start: 700)
        let request = Sent.metrics(
            Sent.metric(
                "sum",
                "a",
                [
                    young, Sent.point(start: 699), Sent.point(start: 1000),
                    Sent.point("'flags':1", start: 700),
                ]
            ),
            Sent.metric("gauge", "g", [young]),
            Sent.metric(
                "summary",
                "s",
                [Sent.point("'count':2,'quantileValues':[{'value':3}]", start: 700)]
            ),
            Sent.metric("histogram", "h", [Sent.point(Self.buckets, start: 700)]),
            Sent.metric("sum", "d", isDelta: true, [young])
        )
        let translated = try Translated(json: request) {
            ($0.addsZeroAtStart, $0.convertsHistogramsToNHCB) = (true, true)
        }
        let zeros = zip(translated.rows, translated.lines).filter { $0.0.time == 700_000 }
        #expect(zeros.map(\.1) == ["a_total{} 0", "s_sum{} 0", "s_count{} 0", "h{} count 0"])
        #expect(zeros.last?.0.histogram?.customBounds == [0.5, 2])
        #expect(try Translated(json: request).rows.allSatisfy { $0.time == 1_000_000 })
    }

    @Test func `equal resources share the ascending samples of target_info`() throws {
        let resources = [[1400], [1000, 1400]].map { (times: [Int64]) in
            Sent.resource(
                ["service.name": "a", "b": "c"],
                metrics: [Sent.metric("gauge", times.map { Sent.point(at: $0) })]
            )
        }
        let rows = try Translated(json: Sent.request(resources[0], resources[1])).rows
        #expect(rows.dropFirst(3).map(\.time) == [1_000_000, 1_150_000, 1_300_000, 1_400_000])
    }

    @Test func `deltas of one series and time are added up, and marked`() throws {
        func resource(_ value: String, start: Int64, at time: Int64 = 1000) -> String {
            let fields = "\(value),\(Sent.attributes(["__temporality__": "own"]))"
            return Sent.resource(metrics: [
                Sent.metric("sum", isDelta: true, [Sent.point(fields, at: time, start: start)])
            ])
        }
        let request = Sent.request(
            resource("'flags':1", start: 0),
            resource("'asInt':2", start: 990),
            resource("'asInt':7", start: 1, at: 980),
            resource("'asDouble':0.5,'exemplars':[{'asInt':1}]", start: 980),
            resource("'flags':1", start: 0)
        )
        let translated = try Translated(json: request)
        #expect(
            translated.lines == [
                "m_total{__temporality__=delta} 7", "m_total{__temporality__=delta} 2.5",
            ]
        )
        #expect(translated.rows.map(\.start) == [1000, 980_000])
        #expect(translated.rows.map(\.exemplars.count) == [0, 1])
        #expect(
            try Translated(json: request) { $0.marksDeltas = false }.lines.last
                == "m_total{__temporality__=own} 2.5"
        )
    }

    @Test func `cumulative points of one series and time are not added up`() throws {
        let request = Sent.metrics(Sent.metric("sum", [Sent.point(), Sent.point()]))
        #expect(try Translated(json: request).lines == ["m_total{} 1", "m_total{} 1"])
    }

    @Test func `deltas of histograms are added up bucket by bucket`() throws {
        let classic = Sent.point("'count':3,'explicitBounds':[1,'Infinity'],'bucketCounts':[1,2,0]")
        let native = [1, 0].map {
            Sent.point("'count':3,'scale':\($0),'positive':{'bucketCounts':[1,2]}")
        }
        let translated = try Translated(
            json: Sent.metrics(
                Sent.metric("histogram", "c", isDelta: true, [classic, classic]),
                Sent.metric("exponentialHistogram", "e", isDelta: true, native)
            )
        )
        let mark = "__temporality__=delta"
        #expect(
            translated.lines == [
                "c_count{\(mark)} 6", "c_bucket{\(mark),le=1} 2", "c_bucket{\(mark),le=+Inf} 6",
                "e{\(mark)} count 6",
            ]
        )
        #expect(
            translated.rows.last?.histogram?.positive
                == Histogram.Buckets(indexes: [1, 2], counts: [4, 2])
        )
        #expect(translated.rows.last?.histogram?.resetHint == .gauge)
    }

    @Test(arguments: [-4, 7, 8])
    func `deltas with the most distant buckets are added up`(scale: Int) throws {
        let points = [(8, Int32.max - 1), (scale, .min), (scale, .max - 1), (8, .min)].map {
            Sent.point("'count':1,'scale':\($0),'positive':{'offset':\($1),'bucketCounts':[1]}")
        }
        let rows = try Translated(
            json: Sent.metrics(Sent.metric("exponentialHistogram", isDelta: true, points))
        ).rows
        #expect(rows.map { $0.histogram?.positive.counts.reduce(0, +) } == [4])
    }

    @Test func `a delta with buckets of the other kind is refused`() throws {
        let request = Sent.metrics(
            Sent.metric("histogram", isDelta: true, [Sent.point(Self.buckets)]),
            Sent.metric(
                "exponentialHistogram",
                isDelta: true,
                [Sent.point("'count':1,'zeroCount':1")]
            )
        )
        let translated = try Translated(json: request) { $0.convertsHistogramsToNHCB = true }
        #expect(translated.lines == ["m{__temporality__=delta} count 6"])
        #expect(translated.counts.refusedPoints == 1)
    }
}
