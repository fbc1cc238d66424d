internal import Foundation

/// The metrics of a process, as its page `/metrics` shows them.
package struct MetricsPage: Sendable, Equatable {
    /// One series, with its value when `/metrics` was read.
    struct Series: Equatable {
        var labels: [String: String]
        var value: Double
    }

    private let lines: [String]

    package init(_ text: String) {
        lines = text.split(separator: "\n").filter { !$0.hasPrefix("#") }.map(String.init)
    }

    /// The largest value among the series of a metric; nil if there is none.
    subscript(name: String) -> Double? { series(name).map(\.value).max() }

    /// Returns, for each series of a metric, the value of `label` and the sample value.
    package func values(_ name: String, by label: String) -> [(String, Double)] {
        series(name).map { ($0.labels[label] ?? "", $0.value) }
    }

    func series(_ name: String) -> [Series] {
        lines.compactMap { line in
            guard line.hasPrefix(name), let end = line.lastIndex(of: " "),
                let value = Double(line[line.index(after: end)...]), value.isFinite
            else { return nil }
            let rest = line[..<end].dropFirst(name.count)
            guard rest.isEmpty || rest.hasPrefix("{") else { return nil }
            var labels: [String: String] = [:]
            for match in rest.matches(of: /([a-zA-Z_]\w*)="((?:[^"\\]|\\.)*)"/) {
                labels[String(match.1)] =
                    match.2.replacing(/\\(.)/) {
                        $0.1 == "n" ? " " : $0.1
                    }.description
            }
            return Series(labels: labels, value: value)
        }
    }
}
