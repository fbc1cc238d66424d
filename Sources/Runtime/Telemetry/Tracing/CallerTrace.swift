internal import Tracing

/// The trace context sent by the caller of this process.
struct CallerTrace: Sendable, Equatable, ServiceContextKey {
    typealias Value = Self

    /// The caller's trace ID and span ID; nil if B3 headers carry only a sampling decision.
    var id: TraceID?
    var span: UInt64?
    /// The caller's sampling decision; nil if the caller leaves it to this process.
    var isSampled: Bool?
    /// The value of the `tracestate` header, which this process forwards without interpreting it.
    var state = ""
}

extension CallerTrace {
    /// Parses the first valid trace context, trying `traceparent`, then `b3`, then the `x-b3-…` headers.
    init?(_ headers: TraceHeaders) {
        guard !headers.fields.isEmpty else { return nil }
        let found = Self.w3c(headers) ?? headers[.b3].flatMap(Self.b3) ?? Self.severalB3(headers)
        guard let found else { return nil }
        self = found
    }

    /// The headers that propagate this context to another process, in both W3C and B3 form.
    var headers: TraceHeaders {
        var headers = TraceHeaders()
        guard let trace = id?.description, let span = span?.sixteenDigits else { return headers }
        let flag = isSampled == true ? "1" : "0"
        func add(_ name: TraceHeaders.Name, _ value: String) { headers.add(name.rawValue, value) }
        add(.parent, "00-\(trace)-\(span)-0\(flag)")
        if !state.isEmpty { add(.state, state) }
        add(.b3, "\(trace)-\(span)-\(flag)")
        add(.b3Trace, trace)
        add(.b3Span, span)
        add(.b3Sampled, flag)
        return headers
    }

    /// Parses the `traceparent` header, which has the form `00-TRACE-SPAN-FLAGS`.
    ///
    /// Later versions of the header may have more parts (W3C Trace Context, section 3.2).
    private static func w3c(_ headers: TraceHeaders) -> Self? {
        guard var rest = headers[.parent]?.bytes else { return nil }
        let version = rest.takePart()
        let (trace, span, flags) = (rest.takePart(), rest.takePart(), rest.takePart())
        guard let version = byte(version), version != 0xFF, version > 0 || rest.isEmpty,
            trace.count == 32, let flags = byte(flags), var found = Self(trace: trace, span: span)
        else { return nil }
        found.isSampled = flags & 1 == 1
        for (name, value) in headers.fields where name == .state {
            found.state += found.state.isEmpty ? value : "," + value
        }
        if found.state.utf8.count > TraceHeaders.maximumSize { found.state = "" }
        return found
    }

    /// Parses the `b3` header, which is either `TRACE-SPAN[-DECISION[-PARENT]]` or only the sampling `DECISION`.
    private static func b3(_ value: String) -> Self? {
        var rest = value.bytes
        let first = rest.takePart()
        if rest.isEmpty { return decision(first).map { Self(isSampled: $0) } }
        var found = Self(trace: first, span: rest.takePart())
        found?.isSampled = decision(rest.takePart())
        return found
    }

    private static func severalB3(_ headers: TraceHeaders) -> Self? {
        let isSampled =
            headers[.b3Flags] == "1" ? true : headers[.b3Sampled].flatMap { decision($0.bytes) }
        guard let trace = headers[.b3Trace], let span = headers[.b3Span],
            var found = Self(trace: trace.bytes, span: span.bytes)
        else { return isSampled.map { Self(isSampled: $0) } }
        found.isSampled = isSampled
        return found
    }

    private init?(trace: ArraySlice<UInt8>, span: ArraySlice<UInt8>) {
        guard let id = TraceID(trace), let span = UInt64(sixteenDigits: span), span != 0 else {
            return nil
        }
        self.init(id: id, span: span)
    }

    private static func decision(_ word: ArraySlice<UInt8>) -> Bool? {
        switch String(decoding: word, as: UTF8.self) {
        case "1", "d", "true": true
        case "0", "false": false
        default: nil
        }
    }

    private static func byte(_ digits: ArraySlice<UInt8>) -> UInt8? {
        guard digits.count == 2, digits.first != UInt8(ascii: "+") else { return nil }
        return UInt8(String(decoding: digits, as: UTF8.self), radix: 16)
    }
}

extension ArraySlice<UInt8> {
    /// Removes the bytes up to and including the next hyphen, and returns them without the hyphen.
    fileprivate mutating func takePart() -> Self {
        let part = prefix { $0 != UInt8(ascii: "-") }
        self = self[part.endIndex...].dropFirst()
        return part
    }
}

extension String {
    /// The UTF-8 bytes as an array slice, which is several times faster to read than a substring.
    fileprivate var bytes: ArraySlice<UInt8> { ArraySlice(utf8) }
}
