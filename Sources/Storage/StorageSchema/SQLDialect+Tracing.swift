package import Telemetry

extension SQLDialect {
    /// Begins the span of a statement, within the current trace.
    ///
    /// - Parameter text: The statement, with placeholders for its values.
    package func span(of text: String) -> TraceSpan? {
        let span = TraceSpan.step(text.prefix(while: \.isLetter).uppercased(), isCall: true)
        span?.set("db.system.name", self == .postgres ? "postgresql" : "sqlite")
        span?.set("db.query.text", text)
        return span
    }
}
