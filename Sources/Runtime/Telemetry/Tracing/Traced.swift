internal import Tracing

/// Runs work as a span of the current trace, if there is one.
///
/// The function is inlined, so that `work` is called directly when there is no trace.
@inlinable @inline(__always)
package func traced<Value, Failure: Error>(
    _ name: String,
    _ work: (TraceSpan?) async throws(Failure) -> Value
) async throws(Failure) -> Value {
    try await traced(.step(name), work)
}

/// Runs work within a span that the caller has already started, and then ends the span.
@inlinable @inline(__always)
package func traced<Value, Failure: Error>(
    _ span: TraceSpan?,
    _ work: (TraceSpan?) async throws(Failure) -> Value
) async throws(Failure) -> Value {
    guard let span else { return try await work(nil) }
    return try await record(span, work)
}

@usableFromInline
func record<Value, Failure: Error>(
    _ span: TraceSpan,
    _ work: (TraceSpan?) async throws(Failure) -> Value
) async throws(Failure) -> Value {
    let result: Result<Value, Failure> = await ServiceContext.$current.withValue(span.context) {
        do throws(Failure) {
            let value = try await work(span)
            return .success(value)
        } catch {
            return .failure(error)
        }
    }
    span.end(with: result)
    return try result.get()
}

/// Runs synchronous work within a span that the caller has already started, and then ends the span.
package func tracedSync<Value, Failure: Error>(
    _ span: TraceSpan?,
    _ work: (TraceSpan?) throws(Failure) -> Value
) throws(Failure) -> Value {
    guard let span else { return try work(nil) }
    let result = within(span) { Result { () throws(Failure) in try work(span) } }
    span.end(with: result)
    return try result.get()
}

/// Runs `work` with `span` as the current span, for example on another thread, and does not end the span.
package func within<Value>(_ span: TraceSpan?, _ work: () -> Value) -> Value {
    guard let span else { return work() }
    return ServiceContext.$current.withValue(span.context, operation: work)
}
