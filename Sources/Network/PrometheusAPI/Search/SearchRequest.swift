internal import MetricsModel
internal import Querying

/// The parameters that all searches have.
struct SearchRequest {
    private enum Order {
        case ascending
        case descending
        case score
    }

    struct Result: Sendable {
        let text: String
        /// How well the text matches the search, up to 1.
        let score: Double
    }

    let selectors: [[LabelMatcher]]
    let range: TimeRange
    let showsScore: Bool
    /// The maximum number of results in the response.
    let limit: Int
    /// The maximum number of results on each line of the response.
    let batchSize: Int
    private let terms: [SearchTerm]
    private let isCaseSensitive: Bool
    private let order: Order

    /// How long before now the time range starts if the request has no `start`, in milliseconds.
    private static let usualRange: Int64 = 3_600_000
    private static let maximumTerms = 32

    static let parameters: [Route.Parameter] = [
        .init(
            "search[]",
            "a text to search for; repeat it to match any of several; by default everything matches"
        ),
        .match,
        .init("start", "the start of the time range; by default an hour ago"),
        .init("end", "the end of the time range; by default now"),
        .init(
            "fuzz_alg",
            """
            `subsequence` (the default) finds texts that contain the search text's characters in order. `jarowinkler` \
            finds texts that contain the search text, and also similar texts if `fuzz_threshold` is above 0
            """
        ),
        .init("fuzz_threshold", "the minimum score of a fuzzy match, from 0 to 100; 0 by default"),
        .init("case_sensitive", "`false` ignores case"),
        .init("sort_by", "`alpha` (the default) or `score`; `score` requires `search[]`"),
        .init("sort_dir", "`asc` or `dsc`; both require an explicit `sort_by=alpha`"),
        .init("include_score", "`true` adds the score of each result, which is at most 1"),
        .init("limit", "maximum number of results; 100 by default"),
        .init("batch_size", "results per line; 100 by default"),
    ]

    init(_ parameters: QueryParameterReader) throws {
        selectors = try parameters.selectors()
        let end = try parameters.time("end") ?? parameters.now
        let start = try parameters.time("start") ?? parameters.now - Self.usualRange
        guard end >= start else {
            throw APIError(.badData, "end timestamp must not be before start timestamp")
        }
        range = TimeRange(start: start, end: end == .max ? .max : end + 1)
        showsScore = try parameters.flag("include_score")
        limit = try parameters.count("limit", in: 1...Int.max, default: 100)
        batchSize = try parameters.count("batch_size", in: 1...Int.max, default: 100)
        isCaseSensitive =
            try parameters.text("case_sensitive") == nil
            || parameters.flag("case_sensitive")
        terms = try Self.terms(parameters, isCaseSensitive)
        order = try Self.order(parameters)
    }

    private static func terms(
        _ parameters: QueryParameterReader,
        _ isCaseSensitive: Bool
    ) throws -> [SearchTerm] {
        let name = parameters.text("fuzz_alg") ?? SearchTerm.Method.subsequence.rawValue
        guard let method = SearchTerm.Method(rawValue: name) else {
            throw APIError.badParameter("fuzz_alg", "\"\(name)\" is not subsequence or jarowinkler")
        }
        let threshold = try parameters.count("fuzz_threshold", in: 0...100, default: 0)
        let texts = parameters.all("search[]")
        guard texts.count <= maximumTerms else {
            throw APIError.badParameter("search[]", "at most \(maximumTerms) are possible")
        }
        return texts.filter { !$0.isEmpty }.map {
            SearchTerm(
                isCaseSensitive ? $0 : $0.lowercased(),
                by: method,
                threshold: Double(threshold) / 100
            )
        }
    }

    private static func order(_ parameters: QueryParameterReader) throws -> Order {
        let (key, direction) = (parameters.text("sort_by"), parameters.text("sort_dir"))
        switch (key, direction) {
        case (nil, nil), ("alpha", nil), ("alpha", "asc"): return .ascending
        case ("alpha", "dsc"): return .descending
        case ("score", nil):
            guard !parameters.all("search[]").isEmpty else {
                throw APIError.badParameter("sort_by", "score needs search[]")
            }
            return .score
        case (nil, _?): throw APIError.badParameter("sort_dir", "it needs sort_by=alpha")
        case ("score", _?): throw APIError.badParameter("sort_dir", "it does not go with score")
        case ("alpha", let direction?):
            throw APIError.badParameter("sort_dir", "\"\(direction)\" is not asc or dsc")
        case (let key?, _):
            throw APIError.badParameter("sort_by", "\"\(key)\" is not alpha or score")
        }
    }

    /// Returns all texts that match, in the requested order; ``limit`` is not applied.
    ///
    /// - Parameters:
    ///   - texts: The names or values to search, sorted.
    ///   - check: Called often; an error that it throws ends the search.
    func results(in texts: [String], check: () throws -> Void) throws -> [Result] {
        var found: [Result] = []
        for text in texts {
            try check()
            if let score = score(of: text) { found.append(Result(text: text, score: score)) }
        }
        switch order {
        case .ascending: return found
        case .descending: return found.reversed()
        // Results with equal scores keep the order that they have in `texts`.
        case .score:
            return found.enumerated()
                .sorted { ($1.element.score, $0.offset) < ($0.element.score, $1.offset) }
                .map(\.element)
        }
    }

    private func score(of text: String) -> Double? {
        guard !terms.isEmpty else { return 1 }
        let text = isCaseSensitive ? text : text.lowercased()
        return terms.lazy.compactMap { $0.score(of: text) }.max()
    }
}
