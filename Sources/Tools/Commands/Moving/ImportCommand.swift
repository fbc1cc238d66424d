internal import ArgumentParser
internal import BlockInspection
internal import ClusterInterface
internal import Distribution
internal import Foundation
internal import Importing
internal import Machine
internal import MetricsModel
internal import OTLP
internal import PromQL
internal import PrometheusAPI

/// `engram import`.
struct ImportCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "import",
        abstract: "Import historical samples from Prometheus or another store.",
        discussion: """
            \(ImportCommand.sources)

            The command writes blocks into the store, even while servers are running. It can be \
            stopped and repeated, because it never changes samples that are already stored. \
            Temporary files are in TMPDIR, or in /var/tmp.

            \(TimeText.explanation)
            """
    )

    static let sources = """
        A source is the data directory or a snapshot of Prometheus; a folder with blocks of \
        Thanos, Cortex or Mimir; a file of OpenMetrics, of Influx lines, or of JSON lines of \
        VictoriaMetrics or OTLP; or the http:// or https:// URL of a server with remote read. \
        Unpack archives first.
        """

    @Argument(help: "A folder, a file or a URL.", completion: .file())
    var source: String

    @Option(
        parsing: .unconditional,
        help:
            "The tenant to import into. If the source is a folder of tenants, only this tenant is imported.",
        transform: TenantID.init
    )
    var tenant: TenantID?

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp("Only samples at this time or later.", valueName: "time"),
        transform: TimeText.time
    )
    var start: Int64?

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp("Only samples at this time or earlier.", valueName: "time"),
        transform: TimeText.time
    )
    var end: Int64?

    @Option(
        parsing: .unconditionalSingleValue,
        help: ArgumentHelp(
            "Only series that match this or another --match.",
            valueName: "selector"
        ),
        transform: Self.matchers
    )
    var match: [[LabelMatcher]] = []

    @Option(
        parsing: .unconditionalSingleValue,
        help: ArgumentHelp("Add a label to series that do not have it.", valueName: "name=value")
    )
    var addLabel: [String] = []

    @Option(
        parsing: .unconditionalSingleValue,
        help: ArgumentHelp(
            """
            Remove a label. If several series then have the same labels, one is imported and the \
            others fill its gaps.
            """,
            valueName: "name"
        )
    )
    var dropLabel: [String] = []

    @Flag(help: "Treat the source as a replica of the stored series, and only fill their gaps.")
    var fillGaps = false

    @Flag(help: "Also store samples that lie between the stored samples of their series.")
    var interleave = false

    @Flag(help: "Count what would be stored, and store nothing.")
    var dryRun = false

    @OptionGroup var remote: RemoteSourceOptions

    @OptionGroup var flags: ConfigurationFlags

    func validate() throws {
        guard isURL || remote.isEmpty else {
            throw ValidationError(
                "--source-tenant, --source-token-file and --source-ca-file are only for a URL"
            )
        }
        if let start, let end, end < start { throw ValidationError("--end is before --start") }
        if interleave, fillGaps || !dropLabel.isEmpty {
            throw ValidationError(
                "--interleave contradicts --fill-gaps and --drop-label, which only fill gaps"
            )
        }
        if dropLabel.contains(Labels.sender) {
            throw ValidationError(
                "--drop-label \(Labels.sender) would lose deltas; queries add up the senders by themselves"
            )
        }
        let names = try addedLabels.map(\.0)
        guard names.distinctByBytes().count == names.count else {
            throw ValidationError("--add-label has the same name twice")
        }
        if names.contains(Labels.metricName) {
            throw ValidationError("--add-label cannot change the name of the metric")
        }
        if dropLabel.contains(where: { $0.isEmpty || $0.contains("=") || $0.contains(",") }) {
            throw ValidationError("--drop-label needs the name of one label; repeat it for more")
        }
        if dropLabel.contains(Labels.metricName) {
            throw ValidationError("--drop-label cannot remove the name of the metric")
        }
    }

    func run() async throws {
        for (name, value) in try addedLabels where value.contains(/^".*"$|,\s*\w+=/) {
            printError(
                "Warning: the label \(name) gets the whole value \(value); --add-label takes one label, without quotes\n"
            )
        }
        try await Interruption.cancelling(message: "stopped; the same command goes on from here") {
            let source = try await openSource()
            try await StoreAccess.openForImport(flags.arguments, isDryRun: dryRun) { target in
                print("\(TerminalText.field(shownSource)) is \(source.description)")
                try await run(source, into: target)
            }
        }
    }

    /// The name of the source for use in messages; a URL is not shown, because it may contain a password.
    private var shownSource: String { isURL || source.contains(/:.*@/) ? "the source" : source }

    private var isURL: Bool { source.lowercased().starts(with: /https?:\/\//) }

    private func openSource() async throws -> any ImportSource {
        if isURL { return try await remote.source(url: source, tenant: tenant?.name) }
        guard source == "-" || access(source, R_OK) == 0 else {
            let cause = String(cString: strerror(errno))
            throw CommandFailure("cannot read \(shownSource): \(cause)\n\(Self.sources)")
        }
        if source != "-", let folder = try FolderSource(path: source) { return folder }
        if let file = try FileSource(path: source) { return file }
        throw CommandFailure("\(shownSource) is not a source that can be imported\n\(Self.sources)")
    }

    private func run(_ source: any ImportSource, into target: ImportTarget) async throws {
        (source as? FileSource)?.otlpOptions = OTLPOptions(
            target.limits.limits(for: tenant ?? .anonymous),
            now: SystemClock.now()
        )
        let display = ImportDisplay(isDryRun: dryRun)
        let importer = Importer(
            source: source,
            store: target.store,
            settings: try settings(for: target),
            now: SystemClock.now,
            onEvent: display.show
        )
        do {
            try await importer.run()
        } catch {
            display.end(importer.report, isComplete: false)
            throw error
        }
        display.end(importer.report, isComplete: true)
        guard importer.report.failures == 0 else {
            throw CommandFailure("the import is not complete; see the errors above")
        }
        guard !importer.report.isEmpty else {
            throw CommandFailure(
                "there are no samples to import; check --tenant, --match, --start, --end and limits.retention"
            )
        }
    }

    private func settings(for target: ImportTarget) throws -> ImportSettings {
        let environment = ProcessInfo.processInfo.environment.filter { !$0.value.isEmpty }
        // Prefer /var/tmp, because /tmp is often held in memory.
        let temporary =
            environment["TMPDIR"] ?? (access("/var/tmp", W_OK) == 0 ? "/var/tmp" : "/tmp")
        var settings = ImportSettings(temporaryDirectory: temporary) {
            try Parser.storedMatchers($0)
        }
        settings.tenant = tenant
        settings.defaultTenant = target.hasTenants ? nil : .anonymous
        settings.range = TimeRange(start: start ?? .min, end: end.map { $0 + 1 } ?? .max)
        if fillGaps, end == nil {
            // Skip the last ten minutes, because samples that have not arrived yet would look like a gap.
            settings.range.end = SystemClock.now() - 600_000
            printError(
                "Warning: --fill-gaps leaves out the last ten minutes, unless you give --end\n"
            )
        }
        settings.flushIngesters = target.flush
        settings.selectors = match
        settings.addedLabels = Labels(try addedLabels)
        settings.droppedLabels = dropLabel
        settings.fillsGaps = fillGaps
        settings.interleaves = interleave
        settings.isDryRun = dryRun
        settings.limits = target.limits
        settings.compaction = target.compaction
        settings.checkLabels = { labels, limits in
            try labels.key.withUnsafeBytes { try WriteValidation(limits: limits).check($0) }
        }
        let cache = environment["XDG_CACHE_HOME"] ?? environment["HOME"].map { $0 + "/.cache" }
        settings.journalPath = cache.map { $0 + "/engram/imported-days" }
        settings.sourceName = isURL ? source : URL(filePath: source).resolvingSymlinksInPath().path
        return settings
    }

    private var addedLabels: [(String, String)] {
        get throws {
            try addLabel.map { text in
                let parts = text.split(
                    separator: "=",
                    maxSplits: 1,
                    omittingEmptySubsequences: false
                )
                guard parts.count == 2, !parts[0].isEmpty, !parts[1].isEmpty else {
                    throw ValidationError("--add-label: \"\(text)\" is not NAME=VALUE")
                }
                return (String(parts[0]), String(parts[1]))
            }
        }
    }

    @Sendable private static func matchers(_ selector: String) throws -> [LabelMatcher] {
        try Parser.parseSelector(selector).matchers
    }
}
