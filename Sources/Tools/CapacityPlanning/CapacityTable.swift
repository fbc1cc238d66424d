/// A Markdown table with a column for each cluster.
package struct CapacityTable: Sendable {
    private let models: [CapacityModel]

    package init(_ models: [CapacityModel]) { self.models = models }

    package var text: String {
        var lines = [row("") { Self.short($0.load.activeSeries) + " series" }]
        lines.append("| --- |" + String(repeating: " ---: |", count: models.count))
        lines += [
            row("samples/s") { Self.short($0.load.samplesPerSecond) },
            row("distributors × cores") { Self.processes($0.distributors, $0.distributorCores) },
            row("memory of a distributor for known series") { Self.bytes($0.distributorMemory) },
            row("ingesters × cores") { Self.processes($0.ingesters, $0.ingesterCores) },
            row("memory of an ingester") { Self.bytes($0.ingesterMemory) },
            row("disk of an ingester") { Self.bytes($0.ingesterDisk) },
            row("queriers × cores") { Self.processes($0.queriers, $0.querierCores) },
            row("network from clients, /s") { Self.bytes($0.bytesFromSenders) },
            row("network to ingesters, /s") { Self.bytes($0.bytesToIngesters) },
            row("written to the database, /s") { Self.bytes($0.bytesIntoStore) },
            row("log (WAL) of the database, /s") { Self.bytes($0.databaseLogBytes) },
            row("flushed blocks/s") { Self.number($0.blocksPerSecond) },
            row("ring reads from the database, /s") { Self.bytes($0.polledBytes) },
            row("database cores") { Self.number($0.storeCores) },
            row("database size") { Self.bytes($0.storedBytes) },
        ]
        return lines.joined(separator: "\n") + "\n"
    }

    private func row(_ title: String, _ cell: (CapacityModel) -> String) -> String {
        "| \(title) | " + models.map(cell).joined(separator: " | ") + " |"
    }

    /// The number of processes, and the cores that each needs.
    private static func processes(_ count: Int, _ cores: Double) -> String {
        "\(count) × \(number(cores / Double(count)))"
    }

    private static func bytes(_ value: Double) -> String {
        let (scaled, prefix) = scale(value)
        return "\(number(scaled)) \(prefix)B"
    }

    private static func short(_ value: Double) -> String {
        let (scaled, prefix) = scale(value)
        return number(scaled) + (prefix.isEmpty ? "" : " \(prefix)")
    }

    private static func scale(_ value: Double) -> (Double, String) {
        var (scaled, index) = (value, 0)
        let prefixes = ["", "k", "M", "G", "T", "P"]
        while scaled >= 999.5, index + 1 < prefixes.count {
            (scaled, index) = (scaled / 1000, index + 1)
        }
        return (scaled, prefixes[index])
    }

    /// Rounds to two decimal places below 1, to one decimal place below 10, and to a whole number otherwise.
    ///
    /// A positive value is shown as at least 0.01.
    private static func number(_ value: Double) -> String {
        if value > 0, value < 0.01 { return "0.01" }
        if value >= 9.95 { return "\(Int(value.rounded()))" }
        let step = value >= 0.95 ? 10.0 : 100.0
        let rounded = (value * step).rounded() / step
        return rounded == rounded.rounded() ? "\(Int(rounded))" : "\(rounded)"
    }
}
