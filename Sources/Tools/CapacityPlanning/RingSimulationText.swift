/// The measurements of a simulated ring, as text.
package struct RingSimulationText: Sendable {
    package let text: String

    package init(_ simulation: RingSimulation, _ report: RingSimulation.Report) {
        let members = Double(simulation.ingesters)
        text = """
            \(simulation.ingesters) ingesters, \(simulation.zones) zones, \(simulation.tokens) tokens each, \
            \(simulation.replicationFactor) copies of \(simulation.series) series
            hash range of an ingester  \(Self.range(report.ownership)) of an even share
            copies on an ingester      \(Self.range(report.copies)) of an even share
            lookup of a series         \(Self.digits(report.nanosecondsToLookUp, 0)) ns
            building the lookup table  \(Self.digits(report.secondsToBuild * 1000, 0)) ms
            choosing tokens to join    \(Self.digits(report.secondsToJoin * 1000, 0)) ms
            moved when one joins       \(Self.percent(report.movedByJoin)) of all copies; \
            the ideal is \(Self.percent(1 / (members + 1)))
            moved when one leaves      \(Self.percent(report.movedByLeave)) of all copies; \
            the ideal is \(Self.percent(1 / members))
            moved when a zone is lost  \(Self.percent(report.movedByZone)) of all copies

            """
    }

    private static func range(_ range: ClosedRange<Double>) -> String {
        "\(digits(range.lowerBound, 3)) to \(digits(range.upperBound, 3))"
    }

    private static func percent(_ value: Double) -> String { digits(value * 100, 3) + " %" }

    private static func digits(_ value: Double, _ count: Int) -> String {
        var step = 1.0
        for _ in 0..<count { step *= 10 }
        let rounded = (value * step).rounded() / step
        return count == 0 ? "\(Int(rounded))" : "\(rounded)"
    }
}
