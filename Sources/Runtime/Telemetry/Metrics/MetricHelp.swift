package import CoreMetrics
internal import Synchronization

/// Stores the help texts of this process's metrics, because swift-metrics does not support help texts.
enum MetricHelp {
    private static let texts = Mutex<[String: String]>([:])

    /// Returns a metric's help text; empty if none was registered, as for metrics that libraries create.
    static func text(of name: String) -> String { texts.withLock { $0[name] ?? "" } }

    fileprivate static func set(_ text: String, of name: String) {
        texts.withLock { $0[name] = text }
    }
}

extension Counter {
    /// - Parameter help: One sentence for the `# HELP` line.
    package convenience init(
        label: String,
        help: String,
        dimensions: [(String, String)] = [],
        factory: any MetricsFactory = MetricsSystem.factory
    ) {
        MetricHelp.set(help, of: label)
        self.init(label: label, dimensions: dimensions, factory: factory)
    }
}

extension Gauge {
    /// - Parameter help: One sentence for the `# HELP` line.
    package convenience init(
        label: String,
        help: String,
        dimensions: [(String, String)] = [],
        factory: any MetricsFactory = MetricsSystem.factory
    ) {
        MetricHelp.set(help, of: label)
        self.init(label: label, dimensions: dimensions, factory: factory)
    }
}

extension Meter {
    /// - Parameter help: One sentence for the `# HELP` line.
    package convenience init(
        label: String,
        help: String,
        dimensions: [(String, String)] = [],
        factory: any MetricsFactory = MetricsSystem.factory
    ) {
        MetricHelp.set(help, of: label)
        self.init(label: label, dimensions: dimensions, factory: factory)
    }
}

extension Timer {
    /// - Parameter help: One sentence for the `# HELP` line.
    package convenience init(
        label: String,
        help: String,
        dimensions: [(String, String)] = [],
        factory: any MetricsFactory = MetricsSystem.factory
    ) {
        MetricHelp.set(help, of: label)
        self.init(label: label, dimensions: dimensions, factory: factory)
    }
}
