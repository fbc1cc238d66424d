package import MetricsModel

extension ReadRequest {
    /// Encodes and compresses a request with one query.
    ///
    /// - Parameters:
    ///   - range: The time range of the query, which must not be empty.
    ///   - forms: The accepted response types, in order of preference.
    package static func compressed(
        _ matchers: [LabelMatcher],
        in range: TimeRange,
        accepting forms: [Form]
    ) -> [UInt8] {
        var request = MessageWriter()
        request.message(1) { query in
            query.varint(1, UInt64(bitPattern: range.start))
            query.varint(2, UInt64(bitPattern: range.end - 1))
            for matcher in matchers {
                query.message(3) {
                    $0.varint(1, UInt64(operations.firstIndex(of: matcher.operation) ?? 0))
                    $0.bytes(2, matcher.name.utf8)
                    $0.bytes(3, matcher.value.utf8)
                }
            }
        }
        for form in forms { request.varint(2, form.rawValue) }
        return SnappyBlock.compress(request.bytes)
    }
}
