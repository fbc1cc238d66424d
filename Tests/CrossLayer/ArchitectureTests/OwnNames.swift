/// The files and folders of targets that may use `String` as a key, because no key there is a tenant's text.
///
/// Before you add one, try `ByteString`: it takes the same literals.
enum OwnNames {
    static func include(_ path: String) -> Bool { paths.contains(where: path.hasPrefix) }

    static let paths = [
        // Names and addresses of instances, zones and leases; names of tenants, which are ASCII.
        "ClusterInterface/Ingesters/IngesterDirectory.swift",
        "ClusterInterface/Stores/LeaseStore.swift",
        "ClusterInterface/Failover/LostRegistration.swift",
        "ClusterMembership/", "ClusterTransport/", "HashRing/", "MetricsModel/TenantID.swift",
        "PrometheusAPI/Admin/RingAPI.swift", "Querying/Replicas/Fetcher+Asking.swift",
        "Querying/Replicas/SenderChoice.swift", "Querying/Sharing/QuerierPeers.swift",
        "Services/PeerService.swift", "Assembly/Distributor/LogStampRecorder.swift",
        "Ruling/Workers/BorrowedPartitions.swift",
        "Credentials/TLS/IdentityWatch.swift", "StorageSchema/KnownTokens.swift",
        "ClusterInterface/Ingesters/IngesterIdentity.swift", "Diagnosis/",
        "Distribution/Refusals/RefusedWrites.swift",
        "Ruling/Workers/WorkerShare.swift", "AlertSending/ServerLookup.swift",
        "AlertSending/AlertReceiverURL.swift",
        "StorageSchema/KnownProcess.swift",

        // Names of the database's terms.
        "ClusterInterface/Failover/StoreHistory.swift", "Ingestion/Flush/FlushJournal.swift",
        "PostgresStorage/",
        // Keywords of templates, names of elliptic curves.
        "AccessControl/VerificationKey.swift", "Ruling/Templates/Parsing/TemplateParser.swift",
        "Ruling/Templates/Parsing/TemplateToken.swift",
        // Decodes a stored JSON object. If two names are equal as `String`s, the map is stored as a list instead.
        "Ruling/Alerts/TextMap.swift",
        // Keys of the configuration and of limits, names of our own metrics and log fields.
        "Commands/ConfigurationFlags.swift", "Commands/EngramCommand",
        "Commands/Queries/ParseCommand.swift", "Commands/Demo/DemoCommand.swift",
        "Commands/InstalledConfiguration.swift", "Services/ServiceMain.swift",
        "ConfigurationText/", "Limits/", "Settings/", "Telemetry/",
        "Distribution/DistributionMetrics.swift",
        "Distribution/HighAvailability/ElectionMetrics.swift",
        // Names of tables, statements, IDs of access tokens, scopes.
        "ClusterInterface/Stores/AccessTokenStore.swift",
        "ClusterInterface/Deletions/DeletionStore.swift",
        "Commands/Tokens/TokensCommand+Create.swift", "EmbeddedStorage/SQLiteConnection.swift",
        "PrometheusAPI/Admin/DeletionAPI.swift", "Credentials/Tokens/AccessTokenRegister.swift",
        "StorageSchema/Tables/SQLStore+AccessTokens.swift",
        "StorageSchema/Tables/SQLStore+Deletions.swift",
        // Words of HTTP, and the paths of our routes and files.
        "PrometheusAPI/Coding/ContentCoding.swift",
        "PrometheusAPI/Federation/ExpositionFormat.swift",
        "PrometheusAPI/Coding/FormParameters+Body.swift", "PrometheusAPI/Web/ModuleBundle.swift",
        "PrometheusAPI/Coding/MultipartForm.swift", "PrometheusAPI/Routing/OpenAPIDocument.swift",
        "PrometheusAPI/Coding/ParameterizedValue.swift", "PrometheusAPI/Web/",
        // Environment variables, reasons for refused samples, fields of a plan.
        "OutgoingHTTP/OutgoingRequests.swift", "Commands/Rules/RuleBackfill.swift",
        "QueryClient/ClientConfiguration.swift", "ObjectStorage/",
        "QueryClient/Comparison/ServerComparison.swift",
        "QueryClient/PageRequest.swift", "OutgoingHTTP/ProxyVariables.swift",
        "QueryClient/ServerAPI.swift", "QueryClient/ServerConnection.swift",
        "QueryClient/ServerResponse.swift",
        "Commands/Moving/ImportCommand.swift",
        "QueryClient/Query.swift", "QueryClient/RuleServer.swift", "QueryClient/SeriesServer.swift",
        // IDs of Prometheus blocks, and the version strings that an import builds from those IDs.
        "PrometheusBlocks/Writing/ULID.swift", "Importing/Source/ImportSource.swift",
        // Labels of alerts, which are only shown.
        "Commands/Status/StatusCommand+Lists.swift",
        // Errors that are `Hashable` in the public API, and never keys.
        "PromQL/Evaluation/EvaluationError.swift",
        "PromQL/Evaluation/Resources/MemoryAccount.swift",
        "PromQL/Parsing/ParseError.swift",
        // Only for tests.
        "ClusterSimulation/", "ProcessSupport/", "QueryFuzzing/", "TestSupport/",
    ]
}
