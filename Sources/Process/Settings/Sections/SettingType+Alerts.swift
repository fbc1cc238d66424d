internal import AlertSending
internal import ConfigurationText
internal import MetricsModel

extension SettingType where Value == [AlertReceiverURL] {
    /// A comma-separated list of URLs of Alertmanagers.
    static var alertmanagers: Self {
        list("URLs such as http://127.0.0.1:9093 or dns+alertmanager:9093, separated by commas") {
            AlertReceiverURL($0)
        } format: {
            $0.description
        }
    }

    /// A comma-separated list of URLs with `http` or `https`, shown without their paths.
    static var webhooks: Self {
        list("URLs such as https://pager.example/alerts, separated by commas") { text in
            text.drop { $0 == " " }.lowercased().hasPrefix("http") ? AlertReceiverURL(text) : nil
        } format: {
            $0.origin + ($0.path.isEmpty ? "" : "/***")
        }
    }

    private static func list(
        _ expectation: String,
        read: @escaping @Sendable (String) -> AlertReceiverURL?,
        format: @escaping @Sendable (AlertReceiverURL) -> String
    ) -> Self {
        Self("URLS", expectation, .list) { text in
            let words = text.split(separator: ",").map(String.init)
            let urls = words.compactMap(read)
            return urls.count == words.count ? urls : nil
        } format: {
            $0.map(format).joined(separator: ",")
        }
    }
}

extension SettingType where Value == [TenantID: [AlertReceiverURL]] {
    static var alertmanagersOfTenants: Self {
        Self("LIST", "entries such as team-a=http://127.0.0.1:9093, separated by commas", .list) {
            text in
            TenantID.values(in: text) { AlertReceiverURL($0) }
        } format: {
            $0.flatMap { tenant, urls in urls.map { "\(tenant)=\($0)" } }.sorted().joined(
                separator: ","
            )
        }
    }
}

extension SettingType where Value == String {
    /// The name of a label that every version of Alertmanager accepts, or the empty text.
    static var optionalAlertLabel: Self {
        Self("LABEL", "letters, digits and underscores, other than alertname, or nothing") { text in
            let isValid = text.wholeMatch(of: /[a-zA-Z_][a-zA-Z0-9_]{0,127}/) != nil
            return text.isEmpty || isValid && text != "alertname" ? text : nil
        } format: {
            $0
        }
    }
}
