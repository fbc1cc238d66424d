package import AsyncHTTPClient
internal import NIOCore

extension HTTPClient {
    /// Sends a request and reads its response within one time limit.
    ///
    /// The library's own deadline ends when the response headers arrive, so it does not cover a body that stalls.
    ///
    /// - Throws: `HTTPClientError.deadlineExceeded` if the limit is reached.
    package func execute<Value: Sendable>(
        _ request: HTTPClientRequest,
        within limit: Duration,
        read: @escaping @Sendable (HTTPClientResponse) async throws -> Value
    ) async throws -> Value {
        try await withThrowingTaskGroup(of: Value.self) { group in
            group.addTask { try await read(self.execute(request, deadline: .distantFuture)) }
            group.addTask {
                try await _Concurrency.Task.sleep(for: limit)
                throw HTTPClientError.deadlineExceeded
            }
            defer { group.cancelAll() }
            guard let value = try await group.next() else { throw CancellationError() }
            return value
        }
    }
}
