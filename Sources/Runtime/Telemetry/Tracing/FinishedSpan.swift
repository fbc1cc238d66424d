/// A span that has ended, with the data that is exported for it.
package struct FinishedSpan: Sendable {
    /// The kind of a span; the raw values are those of OTLP.
    package enum Kind: Int, Sendable {
        case inner = 1
        case server
        case client
        case producer
        case consumer
    }

    package enum Value: Sendable, Equatable {
        case text(String)
        case integer(Int64)
        case number(Double)
        case boolean(Bool)
    }

    package var trace: TraceID
    package var id: UInt64
    /// The ID of the parent span; nil for the first span of a trace.
    package var parent: UInt64?
    /// The `tracestate` of the caller.
    package var state = ""
    package var name: String
    package var kind = Kind.inner
    /// The start time in nanoseconds since the Unix epoch; `end` is never earlier.
    package var start: UInt64
    package var end: UInt64
    /// The attributes, sorted by name.
    package var attributes: [(name: String, value: Value)] = []
    /// The reason why the traced operation failed; nil if it did not fail.
    package var error: String?

    /// The approximate size of the span in memory, in bytes.
    var size: Int {
        attributes.reduce(200 + name.utf8.count + state.utf8.count + (error?.utf8.count ?? 0)) {
            guard case .text(let text) = $1.value else { return $0 + 64 }
            return $0 + 64 + text.utf8.count
        }
    }
}
