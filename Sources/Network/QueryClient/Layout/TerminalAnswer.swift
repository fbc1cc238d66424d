internal import MetricsModel

/// Formats a response for display in a terminal.
enum TerminalAnswer {
    static func output(status: Int, body: [UInt8], to query: Query) -> QueryOutput {
        var output = QueryOutput()
        guard let answer = try? QueryAnswer(body) else {
            output.isSuccess = false
            output.standardError =
                "Error: the server answered with status \(status), and not as the query API does: "
                + String(decoding: body.prefix(500), as: UTF8.self) + "\n"
            return output
        }
        for warning in answer.warnings ?? [] { output.standardError += "warning: \(warning)\n" }
        for info in answer.infos ?? [] { output.standardError += "info: \(info)\n" }
        guard answer.status == "success", let data = answer.data else {
            output.isSuccess = false
            let message = RefusalText.text(answer.error ?? "no data", status: status)
            output.standardError +=
                "Error: \(message)\n" + RefusalText.mark(in: query.expression, for: message)
            return output
        }
        if query.explains, query.layout != .json {
            if let plan = data.explain {
                output.standardOutput = plan
                if case .none = data.result { return output }
                output.standardOutput += "\n\n"
            } else {
                output.standardError += "warning: the server does not explain queries\n"
            }
        }
        let result =
            switch query.layout {
            case .table: text(data.result)
            case .pretty: PrettyAnswer.text(data.result)
            case .json: String(decoding: body, as: UTF8.self) + "\n"
            case .csv: AnswerCSV.text(data.result)
            }
        output.standardOutput += result
        output.lacksSeries = result.isEmpty && query.layout == .pretty
        return output
    }

    private static func text(_ result: QueryAnswer.Result) -> String {
        switch result {
        case .none: ""
        case .single(let point): point.text + "\n"
        case .vector(let elements):
            table(
                ["SERIES", "VALUE"],
                elements.map { element in
                    [
                        labels(element.metric.labels),
                        element.value?.text ?? element.histogram?.text ?? "",
                    ]
                }
            )
        case .matrix:
            table(["SERIES", "SAMPLES", "FIRST", "LAST"], AnswerRow.rows(of: result).map(cells))
        }
    }

    private static func cells(_ row: AnswerRow) -> [String] {
        [labels(row.labels), String(row.points.count)]
            + [row.points.first, row.points.last].map {
                $0.map { "\($0.text) @\(time($0.time))" } ?? ""
            }
    }

    /// Seconds, with milliseconds unless they are zero.
    private static func time(_ seconds: Double) -> String {
        guard let milliseconds = Int64(exactly: (seconds * 1000).rounded()) else {
            return "\(seconds)"
        }
        let rest = milliseconds.magnitude % 1000
        let fraction = rest == 0 ? "" : "." + String(1000 + rest).dropFirst()
        return (milliseconds < 0 ? "-" : "") + String(milliseconds.magnitude / 1000) + fraction
    }

    /// Formats a label set as a PromQL selector.
    static func labels(_ metric: Labels) -> String {
        let name = metric.name
        let isPlain = name.isEmpty || isIdentifier(name, allowingColon: true)
        var members = metric.dropping(.metricName).pairs
            .map { (isIdentifier($0.name) ? $0.name : quoted($0.name)) + "=" + quoted($0.value) }
        if !isPlain { members.insert(quoted(name), at: 0) }
        if members.isEmpty, !name.isEmpty { return name }
        return (isPlain ? name : "") + "{" + members.joined(separator: ", ") + "}"
    }

    private static func isIdentifier(_ text: String, allowingColon: Bool = false) -> Bool {
        guard let first = text.utf8.first, !(UInt8(ascii: "0")...UInt8(ascii: "9") ~= first) else {
            return false
        }
        return text.unicodeScalars.allSatisfy { scalar in
            scalar.isASCII
                && (scalar.properties.isAlphabetic || scalar.properties.numericType != nil
                    || scalar == "_" || (allowingColon && scalar == ":"))
        }
    }

    private static func quoted(_ text: String) -> String {
        var result = "\""
        for scalar in text.unicodeScalars {
            switch scalar {
            case "\"", "\\": result += "\\\(scalar)"
            case "\n": result += "\\n"
            case "\t": result += "\\t"
            // Escape control characters, so that data from the server cannot move the terminal's cursor.
            case _ where scalar.properties.generalCategory == .control:
                result += "\\u" + String(String(0x1_0000 + scalar.value, radix: 16).dropFirst())
            default: result.unicodeScalars.append(scalar)
            }
        }
        return result + "\""
    }

    /// Formats a table with a row of titles, and with two spaces between the columns.
    static func table(_ titles: [String], _ rows: [[String]]) -> String {
        var widths = titles.map(\.count)
        for row in rows {
            for (column, cell) in row.enumerated() {
                widths[column] = max(widths[column], cell.count)
            }
        }
        var text = ""
        for row in [titles] + rows {
            for (column, cell) in row.enumerated() {
                let isLast = column == row.count - 1
                text += cell
                if !isLast {
                    text += String(repeating: " ", count: widths[column] - cell.count + 2)
                }
            }
            text += "\n"
        }
        return text
    }
}
