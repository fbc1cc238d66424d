internal import Foundation

/// A query to send to both servers in a comparison, and its evaluation time or range.
package struct ComparedQuery: Sendable, Equatable {
    package var expression: String
    /// The evaluation time or range; nil to use ``ServerComparison/time``.
    package var time: Query.Time?
    /// The start of the range if the query is a range selector, in milliseconds; samples up to this time are not
    /// compared.
    ///
    /// This is needed because Prometheus 2 and servers that use its engine include a sample exactly at the start of the
    /// range, whereas other servers do not.
    package var rangeStart: Int64?
    /// The tolerance for this query; nil to use ``ServerComparison/tolerance``.
    package var tolerance: Double?

    package init(_ expression: String, time: Query.Time? = nil) {
        self.expression = expression
        self.time = time
    }

    /// Reads one query from each line, given either as PromQL text or as a JSON object.
    ///
    /// An object has `query`, and may have `start`, `end` and `step`, or `time`. In the query log of Prometheus, these
    /// fields are inside `params`. Empty lines and comments are skipped.
    ///
    /// - Throws: ``QueryFailure`` that names the line.
    package static func read(lines text: String) throws(QueryFailure) -> [ComparedQuery] {
        var queries: [ComparedQuery] = []
        for (index, line) in text.split(
            omittingEmptySubsequences: false,
            whereSeparator: \.isNewline
        )
        .enumerated() {
            let line = line.trimmingCharacters(in: .whitespaces)
            guard !line.isEmpty, !line.hasPrefix("#") else { continue }
            // A line that begins with a brace is not always JSON: it may be a selector such as {job="api"}.
            guard line.hasPrefix("{"), let entry = try Self.entry(line, number: index + 1) else {
                queries.append(ComparedQuery(line))
                continue
            }
            queries.append(entry)
        }
        return queries
    }

    /// Reads the response of `/api/v1/status/top_queries`; requests that are not queries are left out.
    static func read(topQueries body: [UInt8]) throws -> [ComparedQuery] {
        struct Answer: Decodable { var data: [Entry] }
        return try JSONDecoder().decode(Answer.self, from: Data(body)).data
            .filter { ["instant", "range"].contains($0.kind) }
            .compactMap(\.query)
    }

    /// - Returns: nil if the line is not JSON, for example a selector such as `{"a.b"="c"}`.
    private static func entry(_ line: String, number: Int) throws(QueryFailure) -> ComparedQuery? {
        guard let object = try? JSONDecoder().decode(Line.self, from: Data(line.utf8)) else {
            return nil
        }
        guard let query = (object.params ?? object.entry).query else {
            throw QueryFailure("line \(number): the object has no \"query\"")
        }
        return query
    }

    private struct Line: Decodable {
        var entry: Entry
        var params: Entry?

        private enum CodingKeys: String, CodingKey { case params }

        init(from decoder: any Decoder) throws {
            entry = try Entry(from: decoder)
            params = try decoder.container(keyedBy: CodingKeys.self)
                .decodeIfPresent(Entry.self, forKey: .params)
        }
    }

    /// One entry of a query list or query log.
    private struct Entry: Decodable {
        private var text: String?
        var kind: String?
        private var time: Moment?
        private var start: Moment?
        private var end: Moment?
        private var step: Moment?

        private enum CodingKeys: String, CodingKey {
            case text = "query"
            case kind, time, start, end, step
        }

        var query: ComparedQuery? {
            guard let text else { return nil }
            if let start, let end, let step, step.isSomeTime {
                return ComparedQuery(
                    text,
                    time: .range(start: start.text, end: end.text, step: step.text)
                )
            }
            return ComparedQuery(text, time: (time ?? end ?? start).map { .instant($0.text) })
        }
    }

    /// A time or a duration, as a number of seconds or as text.
    private struct Moment: Decodable {
        let text: String

        /// Whether the text is anything other than the number 0; meaningful only for a duration.
        var isSomeTime: Bool { Double(text) != 0 }

        init(from decoder: any Decoder) throws {
            let value = try decoder.singleValueContainer()
            if let number = try? value.decode(Decimal.self) {
                text = "\(number)"
            } else {
                text = try value.decode(String.self)
            }
        }
    }
}
