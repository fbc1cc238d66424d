internal import AccessControl
internal import HTTPTypes
internal import Hummingbird

/// Readiness, metrics and configuration of a process.
package struct OperationsAPI: Sendable {
    /// The configuration values that a request asks for; each raw value is a value of the parameter `mode`.
    package enum ShownValues: String, Sendable, CaseIterable {
        /// The values in force, which are shown if `mode` is absent.
        case inForce = ""
        /// The values in force that are not the defaults.
        case differences = "diff"
        case defaults
    }

    /// The closures that supply the content of the responses; they are called for each request.
    package struct Sources: Sendable {
        /// The metrics of the process in the text format of Prometheus.
        package var metrics: @Sendable () -> String
        /// The metrics in the OpenMetrics format, with exemplars; nil if the process does not offer that format.
        package var openMetrics: (@Sendable () -> String)?
        /// Whether the process can do its job; if not, the body has a line for each reason.
        package var readiness: @Sendable () -> (isReady: Bool, body: String)
        /// The configuration as YAML, with masked secrets.
        package var configuration: @Sendable (ShownValues, _ withNamesOfCortex: Bool) -> String
        /// The per-tenant overrides as YAML; for ``ShownValues/defaults``, the default limits instead.
        package var overrides: @Sendable (ShownValues, _ withNamesOfCortex: Bool) -> String

        package init(
            metrics: @escaping @Sendable () -> String,
            readiness: @escaping @Sendable () -> (isReady: Bool, body: String),
            configuration: @escaping @Sendable (ShownValues, _ withNamesOfCortex: Bool) -> String,
            overrides: @escaping @Sendable (ShownValues, _ withNamesOfCortex: Bool) -> String
        ) {
            self.metrics = metrics
            self.readiness = readiness
            self.configuration = configuration
            self.overrides = overrides
        }
    }

    /// The title of the start page.
    let title: String
    private let sources: Sources

    package init(title: String, sources: Sources) {
        self.title = title
        self.sources = sources
    }

    var routes: [Route] {
        [
            route(
                ["/ready"] + Self.paths("/-/ready"),
                for: .anyone,
                "Tells whether the process can do its job.",
                [
                    200: "the process is ready",
                    503: "the process is not ready; the body has a line for each reason",
                ]
            ) { _ in
                let (isReady, body) = sources.readiness()
                return .text(body, status: isReady ? .ok : .serviceUnavailable)
            },
            route(
                // `/-/healthy` is the path of Prometheus, and `/health` the path of VictoriaMetrics.
                ["/live"] + Self.paths("/-/healthy") + Self.paths("/health"),
                for: .anyone,
                "Tells that the process runs.",
                [200: "`live`"]
            ) { _ in .text("live\n") },
            Route(
                [.get],
                ["/metrics"],
                for: .operators,
                // Require only the read scope, so that a Prometheus can scrape this route with a token that cannot
                // change anything.
                scope: .read,
                "Shows the metrics of the process.",
                answers: [
                    200: """
                    the text format of Prometheus. If tracing is on and `Accept` prefers OpenMetrics, the response \
                    is OpenMetrics with exemplars
                    """
                ]
            ) { request, _ in metrics(accepting: request.headers[values: .accept]) },
            route(
                ["/config"],
                for: .operators,
                "Shows the configuration that is in force, with masked secrets.",
                parameters: [
                    .init(
                        "mode",
                        """
                        `diff` omits settings that have their default value; `defaults` shows the default values \
                        instead
                        """
                    ),
                    .init(
                        "names",
                        "`cortex` uses the section and key names of Cortex, and omits settings that Cortex lacks"
                    ),
                ],
                [200: "YAML"]
            ) {
                .yaml(sources.configuration(try Self.shown($0), try Self.wantsNamesOfCortex($0)))
            },
            route(
                ["/runtime_config"],
                for: .operators,
                "Shows the limits that are set for individual tenants.",
                parameters: [
                    .init(
                        "mode",
                        """
                        `diff` omits limits that have their default value; `defaults` shows the limits of tenants \
                        without overrides
                        """
                    ),
                    .init("names", "`cortex` uses Cortex's names for the limits"),
                ],
                [200: "YAML in the format of the overrides file"]
            ) {
                .yaml(sources.overrides(try Self.shown($0), try Self.wantsNamesOfCortex($0)))
            },
        ]
    }

    private func metrics(accepting fields: [String]) -> Response {
        // Protobuf is not offered, so a client that prefers it gets its highest-ranked text format instead.
        let types: [Substring] = fields.joined(separator: ",").split(separator: ",")
        let texts = types.filter { !$0.contains("protobuf") }
        let format = ExpositionFormat(accept: texts.map(String.init))
        guard let openMetrics = sources.openMetrics, format.kind == .openMetrics else {
            return .text(sources.metrics(), contentType: "text/plain; version=0.0.4; charset=utf-8")
        }
        return .text(openMetrics(), contentType: format.contentType)
    }

    private static func shown(_ parameters: FormParameters) throws(APIError) -> ShownValues {
        let mode = parameters.first("mode") ?? ""
        guard let shown = ShownValues(rawValue: mode) else {
            throw APIError(.badData, "\"\(mode)\" is not a mode; modes are diff and defaults")
        }
        return shown
    }

    private static func wantsNamesOfCortex(
        _ parameters: FormParameters
    ) throws(APIError) -> Bool {
        switch parameters.first("names") {
        case nil: return false
        case "cortex": return true
        case let names?:
            throw APIError(.badData, "\"\(names)\" is not a choice of names; the choice is cortex")
        }
    }

    /// Returns `path` under every API prefix, because clients append `path` to the base URL that they use for queries.
    private static func paths(_ path: String) -> [String] { Route.prefixes.map { $0 + path } }

    private func route(
        _ paths: [String],
        for access: Route.Access,
        scope: Scope? = nil,
        _ summary: String,
        parameters: [Route.Parameter] = [],
        _ answers: KeyValuePairs<Int, String>,
        _ answer: @escaping @Sendable (FormParameters) throws -> Response
    ) -> Route {
        Route(
            [.get],
            paths,
            for: access,
            scope: scope,
            summary,
            parameters: parameters,
            answers: answers
        ) {
            do {
                return try answer(FormParameters(urlOf: $0, $1))
            } catch {
                return .text(failure: error)
            }
        }
    }
}

extension Response {
    fileprivate static func yaml(_ text: String) -> Response {
        .text(text, contentType: "application/yaml; charset=utf-8")
    }
}
