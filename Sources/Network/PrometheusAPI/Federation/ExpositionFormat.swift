/// The format in which a scraping client wants metrics.
struct ExpositionFormat: Equatable {
    enum Kind {
        case text
        case openMetrics
        /// Protobuf messages, the only format that can hold native histograms.
        case messages
    }

    var kind = Kind.text
    /// Whether names may have any characters; if false, characters outside the legacy set become underscores.
    var allowsAnyName = false

    /// - Parameter fields: The values of `Accept` (RFC 9110, section 12.5.1).
    init(accept fields: [String]) {
        var best = 0.0
        for element in fields.flatMap({ $0.split(separator: ",") }) {
            let type = ParameterizedValue(String(element))
            let weight = type.parameters["q"].map { Double($0) ?? 0 } ?? 1
            guard weight > best, let kind = Self.kind(type) else { continue }
            best = weight
            self.kind = kind
            allowsAnyName = type.parameters["escaping"] == "allow-utf-8"
        }
    }

    private static func kind(_ type: ParameterizedValue) -> Kind? {
        switch type.value {
        case "text/plain", "text/*", "*/*": .text
        case "application/openmetrics-text": .openMetrics
        case "application/vnd.google.protobuf":
            type.parameters["encoding"] == "delimited"
                && type.parameters["proto"] == "io.prometheus.client.MetricFamily" ? .messages : nil
        default: nil
        }
    }

    var contentType: String {
        let escaping = "escaping=\(allowsAnyName ? "allow-utf-8" : "underscores")"
        return switch kind {
        case .text:
            "text/plain; version=\(allowsAnyName ? "1.0.0" : "0.0.4"); charset=utf-8; \(escaping)"
        case .openMetrics:
            "application/openmetrics-text; version=1.0.0; charset=utf-8; \(escaping)"
        case .messages:
            "application/vnd.google.protobuf; proto=io.prometheus.client.MetricFamily; "
                + "encoding=delimited; \(escaping)"
        }
    }
}
