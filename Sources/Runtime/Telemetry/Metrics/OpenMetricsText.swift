/// The text format of OpenMetrics 1.0, which has exemplars.
///
/// Series have the same names and labels as in ``PrometheusText``.
package enum OpenMetricsText {
    /// Writes the metrics in the given order.
    package static func render(_ families: [MetricFamily]) -> String {
        let names = Set(families.map(\.name))
        var text = ""
        for family in families {
            let (name, type) = declaration(of: family, among: names)
            text += "# TYPE \(name) \(type)\n"
            if !family.help.isEmpty {
                text += "# HELP \(name) \(PrometheusText.escaped(family.help, quotes: true))\n"
            }
            for series in family.series {
                text += PrometheusText.line(series, of: family)
                if let exemplar = series.exemplar {
                    text +=
                        " # {trace_id=\"\(exemplar.trace)\"} \(PrometheusText.number(exemplar.value))"
                    text += " \(PrometheusText.number(Double(exemplar.time) / 1000))"
                }
                text += "\n"
            }
        }
        return text + "# EOF\n"
    }

    /// Returns the name and type for the `# TYPE` line of a metric.
    ///
    /// A counter is declared without its `_total` suffix. If the counter's name lacks that suffix, or another metric in
    /// `names` already has the shortened name, the counter keeps its full name and is declared with the type `unknown`.
    private static func declaration(
        of family: MetricFamily,
        among names: Set<String>
    ) -> (name: String, type: String) {
        guard family.kind == .counter else { return (family.name, family.kind.rawValue) }
        let name = String(family.name.dropLast("_total".count))
        let isRegular = family.name.hasSuffix("_total") && !names.contains(name)
        return isRegular ? (name, "counter") : (family.name, "unknown")
    }
}
