/// The files and folders below `Sources` that may use `String` as a key, because no key there is a tenant's text.
///
/// Before you add one, try `ByteString`: it takes the same literals.
enum OwnNames {
    static func include(_ path: String) -> Bool { paths.contains(where: path.hasPrefix) }

    static let paths = [
        // Names and addresses of instances, zones and leases; names of tenants, which are ASCII.
        "ClusterInterface/IngesterDirectory.swift", "ClusterInterface/LeaseStore.swift",
        "ClusterMembership/", "ClusterTransport/", "HashRing/", "MetricsModel/TenantID.swift",
        "PrometheusAPI/RingAPI.swift", "Querying/Gatherer.swift",
        "Services/IdentityWatch.swift", "StorageSchema/KnownTokens.swift",
        "ClusterInterface/IngesterIdentity.swift", "Diagnosis/", "Distribution/RefusedWrites.swift",
        "Ruling/Workers/WorkerShare.swift", "Services/Alerts/ServerLookup.swift",
        "Services/LimitsInForce.swift", "StorageSchema/KnownProcess.swift",
        // The tenant of an alert; its labels and its rule compare by bytes.
        "Ruling/Alerts/AlertQueue.swift", "Ruling/Alerts/WebhookQueue.swift",
        // Names of the database's terms.
        "ClusterInterface/StoreHistory.swift", "Ingestion/FlushJournal.swift", "PostgresStorage/",
        // Keywords of templates, names of elliptic curves.
        "AccessControl/VerificationKey.swift", "Ruling/Templates/TemplateParser.swift",
        "Ruling/Templates/TemplateToken.swift",
        // Reads a stored object; names that look the same are stored as a list.
        "Ruling/Alerts/TextMap.swift",
        // Keys of the configuration and of limits, names of our own metrics and log fields.
        "Commands/ConfigurationFlags.swift", "Commands/EngramCommand+Help.swift",
        "Commands/ParseCommand.swift", "Services/MetricDescriptions.swift", "ServiceSupport/",
        "Distribution/DistributionMetrics.swift", "Distribution/ElectionMetrics.swift",
        // Names of tables, statements, IDs of access tokens, scopes.
        "ClusterInterface/AccessTokenStore.swift", "ClusterInterface/DeletionStore.swift",
        "Commands/TokensCommand.swift", "EmbeddedStorage/SQLiteConnection.swift",
        "PrometheusAPI/DeletionAPI.swift", "Services/AccessTokenRegister.swift",
        "StorageSchema/SQLStore+AccessTokens.swift", "StorageSchema/SQLStore+Deletions.swift",
        // Words of HTTP, and the paths of our routes and files.
        "PrometheusAPI/ContentCoding.swift", "PrometheusAPI/Federation/ExpositionFormat.swift",
        "PrometheusAPI/FormParameters+Body.swift", "PrometheusAPI/ModuleBundle.swift",
        "PrometheusAPI/MultipartForm.swift", "PrometheusAPI/OpenAPIDocument.swift",
        "PrometheusAPI/ParameterizedValue.swift", "PrometheusAPI/Web",
        // Environment variables, reasons for refused samples, fields of a plan.
        "Services/OutgoingRequests.swift", "Commands/RuleBackfill.swift",
        "QueryClient/ClientConfiguration.swift",
        "QueryClient/Comparison/ServerComparison.swift", "QueryClient/JSONText.swift",
        "QueryClient/PageRequest.swift", "QueryClient/ProxyVariables.swift",
        "QueryClient/Query.swift", "QueryClient/RuleServer.swift", "QueryClient/SeriesServer.swift",
        // Errors that are `Hashable` in the public API, and never keys.
        "PromQL/Evaluation/EvaluationError.swift", "PromQL/Evaluation/MemoryAccount.swift",
        "PromQL/Parsing/ParseError.swift",
        // Only for tests.
        "ClusterSimulation/", "QueryFuzzing/", "TestSupport/",
    ]
}
