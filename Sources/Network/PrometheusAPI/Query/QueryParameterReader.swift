internal import Hummingbird
internal import MetricsModel
internal import PromQL
internal import Querying

/// Reads and checks the parameters of one query request.
struct QueryParameterReader {
    private let form: FormParameters
    private let memory: RequestMemory
    /// The current time in milliseconds since the Unix epoch, read once for the request.
    let now: Int64

    /// Reads the parameters of the URL and of a form in the body.
    init(_ request: Request, _ context: APIContext, now: Int64) async throws {
        form = try await FormParameters(of: request, context)
        memory = context.memory
        self.now = now
    }

    /// Parses a selector, and charges the parser's memory to the request.
    ///
    /// - Parameter name: The name of the request parameter that `text` came from.
    func selector(_ text: String, of name: String) throws -> VectorSelector {
        do {
            return try Parser.parseSelector(text, control: memory.parserControl)
        } catch let error as ParseError {
            throw APIError.badParameter(name, String(describing: error))
        }
    }

    func text(_ name: String) -> String? { form.first(name) }

    /// All values of the parameter `name`, in order.
    func all(_ name: String) -> [String] { form.all(name) }

    var undeclared: [(name: String, value: String)] { form.undeclared }
    var bareNames: [String] { form.bareNames }

    /// True for `1` and `true`; false for `0`, `false` and a missing parameter.
    func flag(_ name: String) throws -> Bool {
        switch form.first(name) {
        case nil, "0", "false": return false
        case "1", "true": return true
        case let text?: throw APIError.badParameter(name, "\"\(text)\" is neither 1 nor 0")
        }
    }

    /// Returns a collector for warnings about missing data if `partial_response` is true; otherwise nil.
    func partialAnswer() throws -> PartialAnswer? {
        try flag("partial_response") ? PartialAnswer() : nil
    }

    /// - Throws: A `bad_data` error if the parameter is not a time.
    func time(_ name: String) throws -> Int64? {
        guard let text = form.first(name) else { return nil }
        guard let time = TimeParameter.milliseconds(text) else {
            throw APIError.badParameter(name, "cannot parse \"\(text)\" to a valid timestamp")
        }
        return time
    }

    func requiredTime(_ name: String) throws -> Int64 {
        guard let time = try time(name) else {
            throw APIError.badParameter(name, "cannot parse \"\" to a valid timestamp")
        }
        return time
    }

    /// The maximum duration in milliseconds, as in Prometheus, which counts nanoseconds in 64 bits.
    private static let maximumDuration = 9_223_372_036_854.0

    /// Reads a duration in milliseconds, from a float of seconds or a PromQL duration.
    func duration(_ name: String) throws -> Int64? {
        guard let text = form.first(name) else { return nil }
        if let seconds = Double(text) {
            let milliseconds = seconds * 1000
            guard milliseconds.magnitude < Self.maximumDuration else {
                throw APIError.badParameter(
                    name,
                    "cannot parse \"\(text)\" to a valid duration. It overflows int64"
                )
            }
            return Int64(milliseconds)
        }
        guard let milliseconds = DurationLiteral.milliseconds(text) else {
            throw APIError.badParameter(name, "cannot parse \"\(text)\" to a valid duration")
        }
        return milliseconds
    }

    /// Reads the parameter `limit`; 0 means no limit, as does an absent parameter.
    func limit() throws -> Int {
        guard let text = form.first("limit") else { return 0 }
        guard let limit = Int(text), limit >= 0 else {
            throw APIError.badParameter("limit", "\"\(text)\" is not a number of at least 0")
        }
        return limit
    }

    /// Reads a limit that may be negative, as metadata requests allow; nil if the parameter is missing.
    func signedLimit(_ name: String) throws -> Int? {
        guard let text = form.first(name) else { return nil }
        guard let limit = Int(text) else {
            throw APIError(.badData, "\(name) must be a number")
        }
        return limit
    }

    /// Reads the range from `start` to `end`, both inclusive; a missing parameter leaves that side of the range
    /// unbounded.
    func range() throws -> TimeRange {
        let start = try time("start") ?? .min
        let end = try time("end") ?? .max
        guard end >= start else {
            throw APIError.badParameter("end", "end timestamp must not be before start time")
        }
        return TimeRange(start: start, end: end == .max ? .max : end + 1)
    }

    /// The selectors of `match[]` as canonical text, which has no line breaks.
    func selectorTexts() throws -> [String] {
        try form.all("match[]").map {
            Expression.vectorSelector(try selector($0, of: "match[]")).description
        }
    }

    /// The selectors of `match[]`.
    func selectors() throws -> [[LabelMatcher]] {
        var programSize = 0
        return try form.all("match[]").map { text in
            let matchers = try selector(text, of: "match[]").matchers
            programSize = matchers.reduce(programSize) { $0 + $1.programSize }
            guard programSize <= Parser.maximumProgramSize else {
                throw APIError.badParameter("match[]", Parser.programsTooLarge)
            }
            guard !matchers.allSatisfy(\.matchesEmpty) else {
                throw APIError(.badData, "match[] must contain at least one non-empty matcher")
            }
            return matchers
        }
    }
}
