internal import ConfigurationText
internal import MetricsModel
internal import OutgoingHTTP
internal import PromQL
internal import QueryClient

/// Finds out why a query has no series: which selector matches nothing, and what would match instead.
struct EmptyResult {
    let api: ServerAPI

    /// The maximum number of selectors to check, and of matchers to check per selector.
    private static let maximumChecks = 8
    /// The maximum number of label names or values that are fetched to find a suggestion.
    private static let maximumCandidates = 20_000

    /// Returns a sentence that explains the empty result; just "No series." if the requests to the server fail.
    func explanation(of query: String) async -> String {
        guard let selectors = try? Parser.parse(query, features: .all).selectors, !selectors.isEmpty
        else {
            return "No series."
        }
        do {
            for matchers in selectors.prefix(Self.maximumChecks) {
                if let reason = try await reason(matchers) { return "No series: \(reason)" }
            }
            return "No series. Check the time, that each range such as [5m] holds two samples, "
                + "and that both sides of an operator have the same labels."
        } catch {
            return "No series."
        }
    }

    /// Explains why a selector matches no series; nil if no cause is found.
    ///
    /// The method queries the server with more and more of the selector's equality matchers, starting with the metric
    /// name, until no series matches.
    private func reason(_ matchers: [LabelMatcher]) async throws -> String? {
        let named = matchers.filter { $0.operation == .equal && !$0.value.isEmpty }
        let ordered =
            named.filter { $0.name == Labels.metricName }
            + named.filter { $0.name != Labels.metricName }
        var passed: [String] = []
        for matcher in ordered.prefix(Self.maximumChecks) {
            let name = QuotedText.literal(matcher.name)
            let value = QuotedText.literal(matcher.value)
            let text = "\(name)=\(value)"
            if try await !words("labels", matching: passed + [text]).isEmpty {
                passed.append(text)
                continue
            }
            let names = try await words("labels", matching: passed)
            if matcher.name != Labels.metricName, !names.contains(bytesOf: matcher.name) {
                return "there is no label \(name)" + Self.offer(for: matcher.name, among: names)
            }
            let values = try await words(
                "label/\(ServerURL.escaped(matcher.name))/values",
                matching: passed
            )
            let subject =
                matcher.name == Labels.metricName
                ? "there is no metric" : "\(matcher.name) is never"
            return "\(subject) \(value)" + Self.offer(for: matcher.value, among: values)
        }
        return nil
    }

    private func words(_ path: String, matching matchers: [String]) async throws -> [String] {
        let selector = matchers.isEmpty ? [] : [("match[]", "{\(matchers.joined(separator: ","))}")]
        let answer = try await api.text(path, selector + [("limit", "\(Self.maximumCandidates)")])
        return (try api.decode(answer) as ServerAPI.Envelope<[String]>).data
    }

    private static func offer(for word: String, among candidates: [String]) -> String {
        let near =
            Suggestion.closest(to: word, among: candidates)
            ?? candidates.first { $0.hasPrefix(word) }
        return near.map { "; did you mean \(QuotedText.quote($0))?" } ?? "."
    }
}
