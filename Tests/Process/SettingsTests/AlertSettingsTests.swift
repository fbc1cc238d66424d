import ClusterInterface
import MetricsModel
import Testing

@testable import AlertSending
@testable import ConfigurationText
@testable import Limits
@testable import Machine
@testable import Settings

/// The settings that say where alerts are sent, in the forms in which users write them.
@Suite struct AlertSettingsTests {
    @Test(arguments: [
        ("http://am:9093", "addresses http am 9093 "),
        (" HTTPS://am/a/b ", "addresses https am - /a/b"),
        ("http://[::1]:1/", "addresses http ::1 1 /"),
        ("dns+am", "addresses http am 9093 "),
        ("DNS+am:80", "addresses http am 80 "),
        ("dns+https://am/x", "addresses https am 9093 /x"),
        ("dnssrv+_web._tcp.am", "services http _web._tcp.am - "),
        ("dnssrvnoa+https://_web._tcp.am/x", "services https _web._tcp.am - /x"),
    ])
    func `URLs of Alertmanagers are read`(text: String, parts: String) throws {
        let url = try #require(AlertReceiverURL(text))
        let port = url.port.map(String.init) ?? "-"
        #expect("\(url.lookup) \(url.scheme) \(url.host) \(port) \(url.path)" == parts)
    }

    @Test(arguments: [
        "am:9093", "http://", "dns+", "ftp://am", "http://am:0", "http://a b", "dnsx+am",
    ])
    func `other texts are refused`(text: String) throws {
        #expect(AlertReceiverURL(text) == nil)
        let (message, code) = try refusal(.engram, ["--rules-alertmanagers", "http://a," + text])
        #expect(message.contains("dns+alertmanager:9093") && code == .configuration, "\(message)")
    }

    @Test func `passwords and the paths of webhooks are not shown`() throws {
        let loaded = try load(
            .engram,
            [
                "--rules-alertmanagers=dns+https://me:hunter1@am/x,http://b",
                "--rules-webhooks=https://me:hunter2@hooks.example:8443/hunter3?key=hunter4",
            ]
        )
        let yaml = loaded.effectiveYAML
        #expect(!yaml.contains("hunter"))
        #expect(yaml.contains("dns+https://me:***@am/x,http://b"))
        #expect(yaml.contains("\"https://hooks.example:8443/***\""))
        #expect(loaded.settings.alerts.webhooks[0].path == "/hunter3?key=hunter4")
    }

    @Test func `labels are a mapping in files, and the same as one text elsewhere`() throws {
        let expected: Labels = ["cluster": "eu", "shard": "1"]
        let file =
            "rules:\n  externalLabels:\n    shard: 1\n    cluster: eu\n"
            + "limits:\n  externalLabels: {a: b}\n  dropLabels: [x]\n"
        let read = try withFile(file) { try load(.engram, ["--config", $0]) }
        #expect(read.settings.rules.externalLabels == expected)
        #expect(read.settings.limits.externalLabels == ["a": "b"])
        let flag = try load(.engram, ["--rules-external-labels", "{shard: 1, cluster: eu}"])
        #expect(flag.settings.rules.externalLabels == expected)
        let again = try withFile(flag.effectiveYAML) { try load(.engram, ["--config", $0]) }
        #expect(again.settings.rules.externalLabels == expected)
        let own = try readOverrides("overrides: {t: {ruler_external_labels: {a: c}}}")
        #expect(own.limits["t"]?.externalLabels == ["a": "c"])
    }

    @Test(arguments: [
        ("rules: {externalLabels: [a]}", "the value is not a mapping"),
        ("rules: {externalLabels: {a: ''}}", "an empty name or value"),
        ("rules: {externalLabels: {a: [b]}}", "label \"a\" in the value is not a single value"),
        ("rules: {tlsKeyFile: k}", "rules.tlsCertificateFile: \"\" from the default is refused"),
    ])
    func `a mistake is named`(file: String, part: String) throws {
        let message = try refusal(file: file).message
        #expect(message.contains(part), "\(message)")
    }
}
