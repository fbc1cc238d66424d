/// The routes of one topic, as the start page and `docs/reference/api.md` show them.
struct RouteSection: Sendable {
    /// The executables of a cluster; `engram` serves the routes of all of them.
    enum Executable: String {
        case distributor = "engram-distributor"
        case ingester = "engram-ingester"
        case querier = "engram-querier"
    }

    let title: String
    let executables: [Executable]
    /// Advice that applies to all routes of the section, in sentences without markup.
    let note: String
    let routes: [Route]

    init(
        _ title: String,
        on executables: [Executable],
        note: String = "",
        _ routes: [Route]?...
    ) {
        self.title = title
        self.executables = executables
        self.note = note
        self.routes = routes.flatMap { $0 ?? [] }
    }
}

extension HTTPServer.Parts {
    /// The API, without the start page and the web interface.
    var sections: [RouteSection] {
        let sections = describedSections
        return sections + [
            RouteSection(
                "Description",
                on: [.distributor, .ingester, .querier],
                [OpenAPIDocument.route(operations.title, sections)]
            )
        ]
    }

    private var describedSections: [RouteSection] {
        [
            RouteSection("Remote write", on: [.distributor], push?.routes),
            RouteSection(
                "OTLP, text and Influx",
                on: [.distributor],
                push.map {
                    $0.otlpRoutes + $0.textRoutes + $0.influxRoutes + InfluxFirstCalls.routes
                }
            ),
            RouteSection(
                "Queries",
                on: [.querier],
                note:
                    "In Grafana, add a data source of type Prometheus whose URL is the server's URL followed by /prometheus.",
                query?.routes,
                query?.federationRoutes,
                query?.remoteReadRoutes
            ),
            RouteSection(
                "Rules and alerts",
                on: [.querier],
                rules?.routes(isConfigurable: ruleConfiguration != nil)
            ),
            RouteSection(
                "Configuration of rules",
                on: [.querier],
                note:
                    "This is the ruler API of Cortex and Mimir, so cortextool, mimirtool and Grafana can use it. Groups from files in `rules.directory` are read-only. `GET /api/v1/rules` returns Prometheus' JSON instead of YAML in three cases: the request comes from Grafana, it has a parameter of Prometheus' rules API, or its `Accept` header names `application/json` but not YAML.",
                ruleConfiguration?.routes(beside: rules)
            ),
            RouteSection(
                "Running queries",
                on: [.querier],
                note: "Each querier knows only its own queries.",
                query?.runningRoutes
            ),
            RouteSection(
                "Services",
                on: [.querier],
                query?.serviceRoutes,
                query?.traceRoutes,
                query?.objectiveRoutes
            ),
            RouteSection("Search", on: [.querier], query?.searchRoutes),
            RouteSection(
                "Cardinality",
                on: [.querier],
                query?.cardinalityRoutes,
                catalog?.routes,
                query?.usageRoutes
            ),
            RouteSection(
                "Tenants",
                on: [.querier],
                catalog?.tenantRoutes,
                query?.tenantUsageRoutes
            ),
            RouteSection(
                "Status",
                on: [.querier],
                note: "Grafana, Kiali and other Prometheus clients call these routes.",
                query?.statusRoutes,
                query?.targetRoutes
            ),
            RouteSection("Retention", on: [.querier], query?.retentionRoutes),
            RouteSection("Deletion", on: [.querier], deletions?.routes),
            RouteSection("Limits", on: [.distributor, .querier], limits?.routes),
            RouteSection(
                "Changes of limits",
                on: [.querier],
                note:
                    "Let only operators reach these paths, because otherwise a tenant could raise its own limits.",
                overrides?.routes
            ),
            RouteSection(
                "Statistics of tenants",
                on: [.distributor, .querier],
                note: "The responses have the same format and field names as in Cortex.",
                statistics?.routes
            ),
            RouteSection("Refused series", on: [.distributor], discards?.routes),
            RouteSection("HA deduplication", on: [.distributor], haTracker?.routes),
            RouteSection("Ring", on: [.distributor, .ingester, .querier], ring?.routes),
            RouteSection("Ingester", on: [.ingester], ingester?.routes),
            RouteSection("Compactor", on: [.querier], compactor?.routes),
            RouteSection(
                "Memory",
                on: [.distributor, .ingester, .querier],
                MemoryAPI(ledger: resources.ledger).routes
            ),
            RouteSection("Process", on: [.distributor, .ingester, .querier], operations.routes),
        ].filter { !$0.routes.isEmpty }
    }

    /// All routes that the process serves.
    var routes: [Route] {
        let sections = sections
        let start = StartPage.route(operations.title, sections, leadsToInterface: web != nil)
        return sections.flatMap(\.routes) + [start] + (web?.routes ?? [])
    }
}
