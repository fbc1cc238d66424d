import MetricsModel
import OTLP
import Testing

@Suite struct MetricNamingTests {
    @Test(arguments: [
        (
            "sum", "jobs.total.failed", "", "jobs_failed_total", "jobs_total_failed",
            "jobs.total.failed_total"
        ),
        ("sum", "disk.total", "By", "disk_bytes_total", "disk_total", "disk_bytes_total"),
        ("gauge", "cache..hit_", "1", "cache_hit_ratio", "cache_hit_", "cache..hit__ratio"),
        ("gauge", "5xx", " KiBy / h ", "_5xx_kibibytes_per_hour", "_5xx", "5xx_kibibytes_per_hour"),
        ("gauge", "seconds.left", "s", "seconds_left", "seconds_left", "seconds.left_seconds"),
        ("gauge", "größe", "{item}/min", "gr_e_per_min", "gr_e", "größe_per_min"),
        ("gauge", "a:b", "µg/m3", "a:b_g_per_m3", "a:b", "a:b_µg_per_m3"),
    ])
    func `each strategy names a metric in its way`(
        kind: String,
        name: String,
        unit: String,
        full: String,
        escaped: String,
        suffixed: String
    ) throws {
        for (strategy, expected) in zip(
            TranslationStrategy.allCases,
            [full, escaped, suffixed, name]
        ) {
            let request = Sent.metrics(Sent.metric(kind, name, unit: unit, [Sent.point()]))
            let translated = try Translated(json: request) { $0.translationStrategy = strategy }
            #expect(translated.lines == ["\(expected){} 1"])
            #expect(translated.metadata.map(\.name) == [expected])
        }
    }

    @Test(arguments: [
        ("k8s.pod", "k8s_pod", "k8s_pod"), ("1st", "key_1st", "key_1st"), ("_id", "key_id", "_id"),
        ("x--y", "x__y", "x_y"), ("__a..b__", "__a__b__", "__a_b__"), ("aé€z", "a__z", "a_z"),
    ])
    func `label names are escaped`(key: String, usual: String, plain: String) throws {
        let request = Self.gauge(Sent.attributes([key: "v"]))
        #expect(try Translated(json: request).lines == ["m{\(usual)=v} 0"])
        let translated = try Translated(json: request) {
            ($0.sanitizesLeadingUnderscores, $0.preservesMultipleUnderscores) = (false, false)
        }
        #expect(translated.lines == ["m{\(plain)=v} 0"])
    }

    @Test func `colliding attributes are joined in the order of their keys`() throws {
        let request = Self.gauge(Sent.attributes(["a_b": "3", "z": "", "a-b": "1", "a.b": "2"]))
        #expect(try Translated(json: request).lines == ["m{a_b=1;2;3} 0"])
    }

    @Test(arguments: [
        ("'boolValue':false", "false"),
        ("'intValue':'-9223372036854775808'", "-9223372036854775808"),
        ("'intValue':0", "0"), ("'doubleValue':2.5e-7", "2.5e-7"), ("'doubleValue':1e-10", "1e-10"),
        ("'doubleValue':'-Infinity'", "-Infinity"), ("'bytesValue':'-_8'", "+/8="),
        ("'arrayValue':{'values':[{},{'intValue':1},{'stringValue':'<'}]}", #"[null,1,"<"]"#),
        (
            "'kvlistValue':{'values':[{'key':'b'},{'key':'a','value':{'boolValue':true}}]}",
            #"{"a":true,"b":null}"#
        ),
        ("'arrayValue':{'values':[{'doubleValue':'NaN'}]}", ""),
        (
            "'stringValue':'\(String(repeating: "x", count: 20_000))'",
            String(repeating: "x", count: 20_000)
        ),
    ])
    func `values become text`(value: String, text: String) throws {
        let translated = try Translated(
            json: Self.gauge("'attributes':[{'key':'a','value':{\(value)}}]")
        )
        #expect(translated.rows.map { $0.labels.value(of: "a") ?? "" } == [text])
    }

    @Test func `a point wins over promoted attributes, and loses against job and instance`() throws
    {
        let point = Sent.point(
            "'asInt':0," + Sent.attributes(["zone": "own", "job": "own", "host": ""])
        )
        let resource = Sent.resource(
            [
                "service.name": "api", "service.namespace": "shop", "zone": "z", "host": "h",
                "secret": "s",
            ],
            metrics: [Sent.metric("gauge", [point])]
        )
        let translated = try Translated(json: Sent.request(resource)) {
            $0.promotedResourceAttributes = ["zone", "host", "secret"]
            $0.ignoredResourceAttributes = ["secret"]
        }
        #expect(
            translated.lines == [
                "m{host=h,job=shop/api,zone=own} 0",
                "target_info{host=h,job=shop/api,secret=s,zone=z} 1",
            ]
        )
    }

    @Test func `the labels of a scope end with it, also in the retired field`() throws {
        let metrics = "'metrics':[\(Sent.metric("gauge", [Sent.point()]))]"
        let scope = "'scope':{'name':'lib','version':'2',\(Sent.attributes(["a.b": "c"]))}"
        for field in ["scopeMetrics", "instrumentationLibraryMetrics"] {
            let request = Sent.request("{'\(field)':[{\(metrics),\(scope)},{\(metrics)}]}")
            let translated = try Translated(json: request) { $0.promotesScopeMetadata = true }
            #expect(
                translated.lines == [
                    "m{otel_scope_a_b=c,otel_scope_name=lib,otel_scope_version=2} 1", "m{} 1",
                ]
            )
        }
    }

    private static func gauge(_ fields: String) -> String {
        Sent.metrics(Sent.metric("gauge", [Sent.point("'asInt':0," + fields)]))
    }
}
