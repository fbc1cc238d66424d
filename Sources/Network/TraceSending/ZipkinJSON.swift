internal import JSONCoding
internal import Telemetry

/// Spans in version 2 of Zipkin's JSON.
enum ZipkinJSON {
    /// - Parameter resource: The attributes of the process. Zipkin has a field only for `service.name`; the others
    ///   become tags of each span.
    static func request(_ spans: [FinishedSpan], of resource: [NamedText]) -> [UInt8] {
        let service = resource.first { $0.name == "service.name" }?.value
        let tags = resource.filter { $0.name != "service.name" }
        return Array(JSON.array(spans.map { json($0, of: service, tags) }).text().utf8)
    }

    private static func json(
        _ span: FinishedSpan,
        of service: String?,
        _ common: [NamedText]
    ) -> JSON {
        var tags = span.attributes.map { ($0.name, text($0.value)) }
        if let error = span.error { tags.append(("error", error)) }
        tags += common.filter { tag in !tags.contains { $0.0 == tag.name } }.map {
            ($0.name, $0.value)
        }
        return [
            "traceId": span.trace.description,
            "id": span.id.sixteenDigits,
            "parentId": span.parent?.sixteenDigits,
            "name": span.name,
            "kind": kind(span.kind),
            "timestamp": Int64(span.start / 1000),
            // Send at least 1 µs, because Zipkin reads a duration of 0 as a span that has not ended.
            "duration": Int64(max(1, (span.end - span.start) / 1000)),
            "localEndpoint": ["serviceName": service] as JSON,
            "tags": JSON(members: tags),
        ]
    }

    private static func kind(_ kind: FinishedSpan.Kind) -> String? {
        switch kind {
        case .inner: nil
        case .server: "SERVER"
        case .client: "CLIENT"
        case .producer: "PRODUCER"
        case .consumer: "CONSUMER"
        }
    }

    private static func text(_ value: FinishedSpan.Value) -> String {
        switch value {
        case .text(let text): text
        case .integer(let number): "\(number)"
        case .number(let number): "\(number)"
        case .boolean(let value): "\(value)"
        }
    }
}
