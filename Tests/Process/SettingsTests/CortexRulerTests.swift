import Testing

@testable import Settings

/// What `engram convert` makes of the settings of the ruler.
@Suite struct CortexRulerTests {
    @Test func `the delay of rules in Mimir is among the added defaults`() throws {
        let mimir = try CortexConversion("", from: .mimir)
        #expect(mimir["rules.queryOffset"] == "1m")
        #expect(mimir.added.contains("rules.queryOffset: 1m"))
        let off = try CortexConversion(
            "limits: {ruler_evaluation_delay_duration: 0s}",
            from: .mimir
        )
        #expect(off["rules.queryOffset"] == "0")
        let cortex = try CortexConversion("")
        #expect(cortex["rules.queryOffset"] == nil)
    }

    @Test(arguments: [
        "limits: {ruler_evaluation_delay_duration: 2m}", "limits: {ruler_query_offset: 2m}",
        "ruler: {evaluation_delay_duration: 2m0s}",
        "limits: {ruler_evaluation_delay_duration: 2m, ruler_query_offset: 0s}",
        "limits: {ruler_evaluation_delay_duration: 30s, ruler_query_offset: 2m}",
    ])
    func `the longest delay of rules is their query offset`(text: String) throws {
        let conversion = try CortexConversion(text)
        #expect(conversion["rules.queryOffset"] == "2m")
        #expect(conversion.leftOut == [])
    }

    @Test(arguments: [
        ("true", "dnssrv+http://_web._tcp.one.example/,dnssrv+https://_web._tcp.two.example"),
        ("false", "http://_web._tcp.one.example/,https://_web._tcp.two.example"),
    ])
    func `discovery of Alertmanagers looks up SRV records`(isOn: String, urls: String) throws {
        let conversion = try CortexConversion(
            """
            ruler:
              enable_alertmanager_discovery: \(isOn)
              alertmanager_url: http://_web._tcp.one.example/,https://_web._tcp.two.example
            """
        )
        #expect(conversion["rules.alertmanagers"] == urls)
        #expect(conversion.leftOut == [])
    }

    @Test func `discovery without URLs says what to write`() throws {
        let conversion = try CortexConversion("ruler: {enable_alertmanager_discovery: true}")
        #expect(conversion.leftOut.count == 1)
        #expect(conversion.leftOut.first?.contains("write `dnssrv+` before each URL") == true)
    }

    @Test func `external labels and federation of rules are translated`() throws {
        let conversion = try CortexConversion(
            "ruler: {external_labels: {region: north}, tenant_federation: {enabled: true}}"
        )
        #expect(conversion["rules.externalLabels"] == #"{\"region\":\"north\"}"#)
        #expect(conversion["limits.ruleFederation"] == "true")
        #expect(conversion.leftOut == [])
    }

    @Test func `limits of the ruler that are settings here are translated`() throws {
        let conversion = try CortexConversion(
            """
            limits:
              ruler_external_url: https://graphs.example
              ruler_alertmanager_client_config:
                alertmanager_url: https://alerts.example
                tls_ca_path: /tls/alerts.pem
            """
        )
        #expect(conversion["rules.externalURL"]?.hasPrefix("https://graphs.example") == true)
        #expect(conversion["rules.alertmanagers"] == "https://alerts.example")
        #expect(conversion["rules.tlsTrustRootsFile"] == "/tls/alerts.pem")
        #expect(conversion.leftOut == [])
    }

    @Test func `passwords of Alertmanagers are not copied, and the list says so`() throws {
        let conversion = try CortexConversion(
            """
            ruler:
              alertmanager_url: http://me:hunter2@alerts.example
              alertmanager_client: {basic_auth_password: hunter2}
            """
        )
        #expect(
            conversion.leftOut == [
                "ruler.alertmanager_client.basic_auth_password in file a, line 3: "
                    + "write user and password into the URLs of `rules.alertmanagers`",
                "rules.alertmanagers: passwords are not copied; write them in place of ***",
            ]
        )
        #expect(!conversion.configuration.contains("hunter2"))
    }
}
