// swift-tools-version: 6.2
import PackageDescription

// MARK: Products of other packages

let argumentParser = product("ArgumentParser", "swift-argument-parser")
let configuration = product("Configuration", "swift-configuration")
let httpClient = product("AsyncHTTPClient", "async-http-client")
let httpTypes = product("HTTPTypes", "swift-http-types")
let hummingbird = product("Hummingbird", "hummingbird")
let hummingbirdCore = product("HummingbirdCore", "hummingbird")
let hummingbirdHTTP2 = product("HummingbirdHTTP2", "hummingbird")
let hummingbirdTesting = product("HummingbirdTesting", "hummingbird")
let lifecycle = product("ServiceLifecycle", "swift-service-lifecycle")
let logging = product("Logging", "swift-log")
let metrics = product("CoreMetrics", "swift-metrics")
let nioCore = product("NIOCore", "swift-nio")
let nioEmbedded = product("NIOEmbedded", "swift-nio")
let nioHPACK = product("NIOHPACK", "swift-nio-http2")
let nioHTTP1 = product("NIOHTTP1", "swift-nio")
let nioHTTP2 = product("NIOHTTP2", "swift-nio-http2")
let nioPosix = product("NIOPosix", "swift-nio")
let nioSSL = product("NIOSSL", "swift-nio-ssl")
let nioTLS = product("NIOTLS", "swift-nio")
let tracing = product("Tracing", "swift-distributed-tracing")
let unixSignals = product("UnixSignals", "swift-service-lifecycle")
let yams = product("Yams", "Yams")

// MARK: Layers, from the lowest

/// Set by the Makefile, for `engram version`.
let commit = (Context.environment["GIT_COMMIT"] ?? "").filter(\.isHexDigit)

let cLibraries = layer("CLibraries") {
    systemLibrary("CCrypto", pkgConfig: "libcrypto", apt: "libssl-dev")
    systemLibrary("CLibpq", pkgConfig: "libpq", apt: "libpq-dev")
    systemLibrary("CSnappy", pkgConfig: nil, apt: "libsnappy-dev")
    systemLibrary("CSQLite", pkgConfig: "sqlite3", apt: "libsqlite3-dev")
    systemLibrary("CZlib", pkgConfig: "zlib", apt: "zlib1g-dev")
    systemLibrary("CZstd", pkgConfig: "libzstd", apt: "libzstd-dev")
    Target.target(
        name: "CBuildInformation",
        cSettings: [.define("GIT_COMMIT", to: "\"\(commit)\"")]
    )
    shim("CHashing", linking: [])
    shim("CJemalloc", linking: ["jemalloc"])
    shim("CRE2", linking: ["re2"])
    shim("CResolver", linking: ["resolv"])
}

let core = layer("Core") {
    fast("MetricsModel", ["CHashing", "CRE2"])
    fast("ChunkCoding", ["MetricsModel"])
    fast("BlockFormat", ["CHashing", "CZstd", "ChunkCoding", "MetricsModel"])
    fast("HeadStorage", ["CHashing", "ChunkCoding", "MetricsModel"])
    fast("WriteAheadLog", ["CHashing", "MetricsModel"])
    fast("HashRing", [])
    fast("PromQL", ["CHashing", "MetricsModel"])
    plain("JSONCoding", ["MetricsModel"])
    fast("Traffic", ["JSONCoding", "MetricsModel", "PromQL"])
    plain("AccessControl", ["CCrypto", "JSONCoding", "MetricsModel"])
    tests("MetricsModelTests", ["MetricsModel"])
    tests("ChunkCodingTests", ["ChunkCoding", "MetricsModel"], exclude: ["Golden"])
    tests("BlockFormatTests", ["BlockFormat", "CZstd", "MetricsModel"], exclude: ["Golden"])
    tests("HeadStorageTests", ["ChunkCoding", "ClusterInterface", "HeadStorage", "MetricsModel"])
    tests("WriteAheadLogTests", ["MetricsModel", "WriteAheadLog"], exclude: ["Golden"])
    tests("HashRingTests", ["HashRing"])
    tests("PromQLTests", ["MetricsModel", "PromQL"])
    tests("JSONCodingTests", ["AccessControl", "JSONCoding", "MetricsModel"])
    tests("AccessControlTests", ["AccessControl", "JSONCoding", "MetricsModel"])
}

let formats = layer("Formats") {
    fast("RemoteWrite", ["CHashing", "CSnappy", "CZlib", "CZstd", "MetricsModel"])
    fast("OTLP", ["CHashing", "JSONCoding", "MetricsModel", "PromQL", "RemoteWrite"])
    fast("TextFormats", ["MetricsModel", "RemoteWrite"])
    plain("YAMLCoding", ["MetricsModel", yams])
    fast("PrometheusBlocks", ["ChunkCoding", "JSONCoding", "MetricsModel", "RemoteWrite"])
    tests(
        "PrometheusBlocksTests",
        ["ChunkCoding", "CZstd", "MetricsModel", "PrometheusBlocks", "RemoteWrite"]
    )
    tests("RemoteWriteTests", ["MetricsModel", "RemoteWrite"])
    tests("OTLPTests", ["MetricsModel", "OTLP", "PromQL", "RemoteWrite"])
    tests("TextFormatsTests", ["MetricsModel", "RemoteWrite", "StorageFixtures", "TextFormats"])
    tests("YAMLCodingTests", ["MetricsModel", "YAMLCoding"])
}

let cluster = layer("Cluster") {
    fast("ClusterInterface", ["BlockFormat", "ChunkCoding", "HashRing", "MetricsModel"])
    fast("ClusterMembership", ["ClusterInterface", "HashRing", "MetricsModel"])
    tests(
        "ClusterInterfaceTests",
        [
            "ClusterInterface", "ClusterTransport", "Distribution", "EmbeddedStorage", "HashRing",
            "Ingestion", "LocalFiles", "MetricsModel", "Querying", "StorageSchema", logging,
        ]
    )
    tests(
        "ClusterMembershipTests",
        ["ClusterInterface", "ClusterMembership", "HashRing", "MetricsModel"]
    )
}

let runtime = layer("Runtime") {
    plain("BackgroundWork", ["ClusterInterface", lifecycle])
    plain("Machine", ["CBuildInformation", "ClusterInterface"])
    plain("Telemetry", ["Machine", "MetricsModel", logging, metrics, tracing])
    fast(
        "Scheduling",
        ["ClusterInterface", "Machine", "MetricsModel", "PromQL", "Telemetry", metrics]
    )
    plain(
        "ConfigurationText",
        ["ClusterInterface", "Machine", "MetricsModel", "PromQL", "YAMLCoding"]
    )
    plain(
        "Limits",
        [
            "BackgroundWork", "ClusterInterface", "ConfigurationText", "JSONCoding", "Machine",
            "MetricsModel", "Telemetry", "YAMLCoding", lifecycle, logging, metrics,
        ]
    )
    tests("BackgroundWorkTests", ["BackgroundWork", "ClusterInterface", lifecycle, logging])
    tests("MachineTests", ["Machine"])
    tests("TelemetryTests", ["Machine", "Telemetry", logging, metrics, tracing])
    tests(
        "SchedulingTests",
        ["ClusterInterface", "Machine", "MetricsModel", "PromQL", "Querying", "Scheduling"]
    )
    tests("ConfigurationTextTests", ["ConfigurationText", "Machine"])
    tests(
        "LimitsTests",
        [
            "ClusterInterface", "ConfigurationText", "Limits", "Machine", "MetricsModel",
            "PrometheusAPI", "Telemetry", logging, metrics,
        ]
    )
}

let roles = layer("Roles") {
    fast(
        "Distribution",
        [
            "ClusterInterface", "HashRing", "MetricsModel", "PromQL", "RemoteWrite", "Scheduling",
            "Telemetry", metrics,
        ]
    )
    fast(
        "Ingestion",
        [
            "BlockFormat", "CHashing", "ClusterInterface", "HashRing", "HeadStorage",
            "MetricsModel",
            "Scheduling", "Telemetry", "WriteAheadLog", metrics,
        ]
    )
    fast(
        "Querying",
        [
            "BlockFormat", "ChunkCoding", "ClusterInterface", "Machine", "MetricsModel", "PromQL",
            "Scheduling", "Telemetry", "Traffic", metrics,
        ]
    )
    fast(
        "Compaction",
        ["BlockFormat", "ClusterInterface", "JSONCoding", "MetricsModel", "Telemetry", metrics]
    )
    fast(
        "Ruling",
        [
            "BackgroundWork", "CHashing", "ClusterInterface", "Machine", "MetricsModel", "PromQL",
            "Scheduling", "Telemetry", "Traffic", "YAMLCoding", lifecycle, logging, metrics,
        ]
    )
    tests(
        "DistributionTests",
        [
            "ClusterInterface", "Distribution", "HashRing", "MetricsModel", "RemoteWrite",
            "Scheduling", metrics,
        ]
    )
    tests(
        "IngestionTests",
        [
            "BlockFormat", "ChunkCoding", "ClusterInterface", "HashRing", "HeadStorage",
            "Ingestion", "MetricsModel", "Scheduling", "WriteAheadLog",
        ]
    )
    tests(
        "QueryingTests",
        [
            "BlockFormat", "ChunkCoding", "ClusterInterface", "MetricsModel", "PromQL",
            "QueryFuzzing", "Querying", "Scheduling", "Traffic",
        ]
    )
    tests(
        "CompactionTests",
        [
            "BlockFormat", "ClusterInterface", "Compaction", "EmbeddedStorage", "Ingestion",
            "LocalFiles", "MetricsModel", "PromQL", "Querying", "StorageFixtures", "StorageSchema",
        ]
    )
    tests(
        "RulingTests",
        [
            "AlertSending", "ClusterInterface", "EmbeddedStorage", "JSONCoding", "Machine",
            "MetricsModel", "PromQL", "QueryScripts", "RuleScripts", "Ruling", "Scheduling",
            "StorageSchema", "Traffic", logging,
        ]
    )
}

let storage = layer("Storage") {
    Target.target(
        name: "SchemaMigrations",
        path: "migrations",
        resources: [.embedInCode("sql")],
        swiftSettings: strict()
    )
    plain(
        "StorageSchema",
        [
            "ClusterInterface", "HashRing", "Machine", "MetricsModel", "SchemaMigrations",
            "Telemetry",
        ]
    )
    plain(
        "LocalFiles",
        [
            "CHashing", "ClusterInterface", "Machine", "MetricsModel", "Telemetry", "WriteAheadLog",
            metrics,
        ]
    )
    plain(
        "PostgresStorage",
        [
            "BackgroundWork", "CLibpq", "ClusterInterface", "Machine", "MetricsModel",
            "SchemaMigrations", "StorageSchema", "Telemetry", lifecycle, logging, metrics,
        ]
    )
    plain(
        "EmbeddedStorage",
        [
            "CSQLite", "ClusterInterface", "LocalFiles", "MetricsModel", "SchemaMigrations",
            "StorageSchema", "Telemetry",
        ]
    )
    tests(
        "StorageSchemaTests",
        ["ClusterInterface", "MetricsModel", "SchemaMigrations", "StorageSchema"]
    )
    tests(
        "LocalFilesTests",
        [
            "ClusterInterface", "LocalFiles", "Machine", "MetricsModel", "StorageFixtures",
            "WriteAheadLog",
        ]
    )
    tests(
        "PostgresStorageTests",
        [
            "ClusterInterface", "HashRing", "MetricsModel", "PostgresStorage", "SchemaMigrations",
            "StorageFixtures", "StorageSchema",
        ]
    )
    tests(
        "StorageTests",
        [
            "ClusterInterface", "EmbeddedStorage", "HashRing", "MetricsModel", "PostgresStorage",
            "SchemaMigrations", "StorageFixtures", "StorageSchema",
        ]
    )
}

let network = layer("Network") {
    fast(
        "ClusterTransport",
        [
            "ChunkCoding", "ClusterInterface", "MetricsModel", "Telemetry", logging, nioCore,
            nioHPACK, nioHTTP2, nioPosix, nioSSL, nioTLS,
        ]
    )
    // The files are text in the executable; `files.c` names them.
    Target.target(name: "WebInterface", exclude: ["page"])
    fast(
        "PrometheusAPI",
        [
            "AccessControl", "CZlib", "CZstd", "ChunkCoding", "ClusterInterface", "Compaction",
            "ConfigurationText", "Distribution", "HashRing", "Ingestion", "JSONCoding", "Limits",
            "MetricsModel", "OTLP", "PromQL", "Querying", "RemoteWrite", "Ruling", "Scheduling",
            "Telemetry", "TextFormats", "Traffic", "WebInterface", httpTypes, hummingbird,
            hummingbirdCore, hummingbirdHTTP2, lifecycle, logging, metrics, nioCore, nioHTTP1,
            nioHTTP2, nioTLS,
        ]
    )
    plain("OutgoingHTTP", ["AccessControl", "Machine", httpClient, nioCore, nioHTTP1, nioSSL])
    plain(
        "QueryClient",
        [
            "ClusterInterface", "MetricsModel", "OutgoingHTTP", httpClient, nioCore, nioHTTP1,
            nioPosix, nioSSL,
        ]
    )
    fast(
        "RemoteReading",
        [
            "ClusterInterface", "JSONCoding", "MetricsModel", "PromQL", "PrometheusBlocks",
            "RemoteWrite", "YAMLCoding",
        ]
    )
    plain(
        "AlertSending",
        [
            "CHashing", "CResolver", "ClusterInterface", "ConfigurationText", "JSONCoding",
            "Machine", "MetricsModel", "OutgoingHTTP", "PromQL", "Ruling", "Scheduling", httpClient,
            lifecycle, logging, nioCore, nioHTTP1, nioPosix, nioSSL,
        ]
    )
    plain(
        "TraceSending",
        [
            "BackgroundWork", "ConfigurationText", "JSONCoding", "Machine", "OutgoingHTTP",
            "RemoteWrite", "Telemetry", httpClient, lifecycle, logging, metrics, nioCore, nioHTTP1,
        ]
    )
    plain(
        "ObjectStorage",
        [
            "CCrypto", "ClusterInterface", "JSONCoding", "Machine", "MetricsModel", "OutgoingHTTP",
            "Telemetry", httpClient, logging, metrics, nioCore, nioHTTP1, nioPosix, nioSSL,
        ]
    )
    tests(
        "ObjectStorageTests",
        [
            "ClusterInterface", "Machine", "MetricsModel", "NetworkFixtures", "ObjectStorage",
            "Telemetry", httpClient, nioHTTP1,
        ]
    )
    tests(
        "ClusterTransportTests",
        [
            "ChunkCoding", "ClusterInterface", "ClusterTransport", "MetricsModel",
            "NetworkFixtures", "Telemetry", nioCore, nioEmbedded, nioHPACK, nioHTTP2, nioPosix,
            tracing,
        ],
        exclude: ["Recorded"]
    )
    tests(
        "PrometheusAPITests",
        [
            "AccessControl", "CZlib", "CZstd", "ChunkCoding", "ClusterInterface",
            "ClusterTransport", "Compaction", "ConfigurationText", "Distribution",
            "EmbeddedStorage", "HashRing", "Ingestion", "JSONCoding", "Limits", "MeshModel",
            "MetricsModel", "NetworkFixtures", "OTLP", "OutgoingHTTP", "PromQL", "PrometheusAPI",
            "QueryClient", "Querying", "RemoteWrite", "RuleScripts", "Ruling", "Scheduling",
            "StorageSchema", "Traffic", httpTypes, hummingbird, hummingbirdCore, hummingbirdTesting,
            logging, nioCore, nioEmbedded, yams,
        ]
    )
    tests("OutgoingHTTPTests", ["Machine", "NetworkFixtures", "OutgoingHTTP", httpClient])
    tests(
        "QueryClientTests",
        ["MetricsModel", "NetworkFixtures", "OutgoingHTTP", "QueryClient", httpClient]
    )
    tests(
        "RemoteReadingTests",
        ["ChunkCoding", "JSONCoding", "MetricsModel", "PromQL", "RemoteReading", "RemoteWrite"]
    )
    tests("TraceSendingTests", ["Telemetry", "TraceSending", lifecycle, logging])
}

let process = layer("Process") {
    plain(
        "Assembly",
        [
            "BackgroundWork", "ClusterInterface", "ClusterMembership", "Compaction", "Distribution",
            "HashRing", "Ingestion", "LocalFiles", "Machine", "MetricsModel", "PromQL", "Querying",
            "Scheduling", "StorageSchema", "Telemetry", "WriteAheadLog", lifecycle, logging,
            metrics, nioPosix,
        ]
    )
    plain(
        "ServerAssembly",
        [
            "Assembly", "BackgroundWork", "ClusterInterface", "ClusterMembership", "Compaction",
            "Distribution", "HashRing", "Limits", "MetricsModel", "PromQL", "Querying", "Ruling",
            "StorageSchema", "Telemetry", "Traffic", lifecycle, logging,
        ]
    )
    plain(
        "Engram",
        [
            "Assembly", "ClusterInterface", "Distribution", "EmbeddedStorage", "Ingestion",
            "Machine", "MetricsModel", "PromQL", "Querying", "StorageSchema", "Telemetry",
            lifecycle, logging,
        ]
    )
    plain(
        "Settings",
        [
            "AccessControl", "AlertSending", "Assembly", "ClusterInterface", "ClusterMembership",
            "Compaction", "ConfigurationText", "Distribution", "Ingestion", "Limits", "Machine",
            "MetricsModel", "ObjectStorage", "QueryClient", "Querying", "RemoteWrite", "Ruling",
            "Telemetry", "TraceSending", "YAMLCoding", configuration, logging,
        ]
    )
    plain(
        "Credentials",
        [
            "AccessControl", "BackgroundWork", "ClusterInterface", "ClusterTransport",
            "ConfigurationText", "HashRing", "Machine", "MetricsModel", "OutgoingHTTP", "PromQL",
            "Settings", "Telemetry", httpClient, lifecycle, logging, metrics, nioCore, nioHTTP1,
            nioSSL,
        ]
    )
    plain(
        "Services",
        [
            "AlertSending", "Assembly", "BackgroundWork", "ClusterInterface", "ClusterMembership",
            "ClusterTransport", "Compaction", "ConfigurationText", "Credentials", "Distribution",
            "EmbeddedStorage", "HashRing", "Limits", "LocalFiles", "Machine", "MetricsModel",
            "ObjectStorage", "PostgresStorage", "PrometheusAPI", "QueryClient", "Querying",
            "Ruling", "Scheduling", "ServerAssembly", "Settings", "StorageSchema", "Telemetry",
            "TraceSending", lifecycle, logging, metrics, nioCore, unixSignals,
        ]
    )
    tests(
        "AssemblyTests",
        [
            "Assembly", "ClusterInterface", "EmbeddedStorage", "HashRing", "Ingestion",
            "LocalFiles", "MetricsModel", "PostgresStorage", "PromQL", "Querying", "StorageSchema",
            "Telemetry", logging,
        ]
    )
    tests("EngramTests", ["Engram"])
    tests(
        "SettingsTests",
        [
            "AlertSending", "Assembly", "ClusterInterface", "ClusterMembership",
            "ConfigurationText", "Ingestion", "Limits", "Machine", "MetricsModel", "ObjectStorage",
            "Querying", "Settings", "Telemetry", "TraceSending",
        ],
        exclude: ["Cortex"]
    )
    tests(
        "CredentialsTests",
        [
            "AccessControl", "ClusterInterface", "ConfigurationText", "Credentials", "MetricsModel",
            "OutgoingHTTP", "Settings", lifecycle, logging,
        ]
    )
    tests("ServicesTests", ["Machine", "Services", lifecycle, logging])
}

let tools = layer("Tools") {
    fast(
        "QueryScripts",
        ["BlockFormat", "ClusterInterface", "HeadStorage", "MetricsModel", "PromQL", "Querying"]
    )
    plain(
        "RuleScripts",
        [
            "ClusterInterface", "MetricsModel", "PromQL", "QueryScripts", "Querying", "Ruling",
            "Traffic", "YAMLCoding",
        ]
    )
    plain("BlockInspection", ["BlockFormat", "ClusterInterface", "MetricsModel"])
    fast(
        "Importing",
        [
            "BlockFormat", "BlockInspection", "ChunkCoding", "ClusterInterface", "Compaction",
            "MetricsModel", "OTLP", "PrometheusBlocks", "RemoteReading", "RemoteWrite",
            "TextFormats",
        ]
    )
    fast(
        "Exporting",
        [
            "ChunkCoding", "MetricsModel", "PromQL", "PrometheusBlocks", "RemoteReading",
            "TextFormats",
        ]
    )
    fast("MeshModel", ["MetricsModel"])
    plain("CapacityPlanning", ["HashRing"])
    plain(
        "Diagnosis",
        [
            "AlertSending", "ClusterInterface", "Compaction", "ConfigurationText", "HashRing",
            "Machine", "MetricsModel", "OutgoingHTTP", "QueryClient", "Querying", "StorageSchema",
        ]
    )
    plain(
        "Commands",
        [
            "AccessControl", "Assembly", "BlockInspection", "CHashing", "CapacityPlanning",
            "ClusterInterface", "Compaction", "ConfigurationText", "Credentials", "Diagnosis",
            "Distribution", "EmbeddedStorage", "Exporting", "HashRing", "Importing", "Ingestion",
            "JSONCoding", "Limits", "LocalFiles", "Machine", "MeshModel", "MetricsModel", "OTLP",
            "ObjectStorage", "OutgoingHTTP", "PostgresStorage", "PromQL", "PrometheusAPI",
            "QueryClient", "QueryScripts", "Querying", "RemoteReading", "RemoteWrite",
            "RuleScripts", "Ruling", "Services", "Settings", "StorageSchema", "TextFormats",
            "Traffic", argumentParser, logging,
        ]
    )
    tests(
        "QueryScriptsTests",
        ["MetricsModel", "PromQL", "QueryScripts", "Querying"],
        exclude: ["Scripts"]
    )
    tests(
        "BlockInspectionTests",
        ["BlockFormat", "BlockInspection", "ClusterInterface", "MetricsModel"]
    )
    tests(
        "ImportingTests",
        [
            "BlockFormat", "CZstd", "ClusterInterface", "Compaction", "EmbeddedStorage",
            "Importing", "MetricsModel", "StorageFixtures", "StorageSchema", "TextFormats",
        ]
    )
    tests("ExportingTests", ["Exporting", "MetricsModel", "RemoteReading", "TextFormats"])
    tests("CapacityPlanningTests", ["CapacityPlanning"])
    tests(
        "DiagnosisTests",
        [
            "ClusterInterface", "Compaction", "Diagnosis", "HashRing", "MetricsModel",
            "StorageSchema",
        ]
    )
    tests(
        "CommandsTests",
        [
            "BlockInspection", "CapacityPlanning", "Commands", "MeshModel", "MetricsModel",
            "OutgoingHTTP", "QueryClient", argumentParser,
        ]
    )
}

let executables = layer("Executables") {
    // Not named like its product: that differs from the module `Engram` only in case.
    executable("engram-main", ["CJemalloc", "Commands"])
    executable("engram-distributor", ["CJemalloc", "Services"])
    executable("engram-ingester", ["CJemalloc", "Services"])
    executable("engram-querier", ["CJemalloc", "Services"])
}

/// What tests of several tiers share.
///
/// These are test targets without tests, because only test targets may use `@testable import`.
let fixtures = layer("Fixtures") {
    tests(
        "NetworkFixtures",
        [
            "AccessControl", "ChunkCoding", "ClusterInterface", "ClusterTransport", "Machine",
            "MetricsModel", "ObjectStorage", "OutgoingHTTP", "PromQL", "PrometheusAPI", "Querying",
            "Telemetry", httpClient, lifecycle, logging, nioCore, nioHPACK, nioHTTP1, nioHTTP2,
            nioPosix,
        ]
    )
    tests(
        "StorageFixtures",
        [
            "BlockFormat", "ClusterInterface", "Compaction", "EmbeddedStorage", "Importing",
            "LocalFiles", "MetricsModel", "PostgresStorage", "PromQL", "Querying", "StorageSchema",
            "TextFormats", "WriteAheadLog",
        ]
    )
}

let support = layer("Support", in: "Tests") {
    plain("TestSupport", ["CSnappy", "ClusterInterface"])
    plain("ProcessSupport", ["MetricsModel", "RemoteWrite", "TestSupport"])
    plain("SuiteScheduling", [])
    plain("QueryFuzzing", ["MetricsModel", "PromQL"])
    optimized(
        "ClusterSimulation",
        [
            "Assembly", "BackgroundWork", "BlockFormat", "ChunkCoding", "ClusterInterface",
            "ClusterMembership",
            "Compaction", "ConfigurationText", "Distribution", "HashRing", "Ingestion", "Limits",
            "LocalFiles", "Machine", "MetricsModel", "PromQL", "Querying", "Ruling", "Scheduling",
            "ServerAssembly", "StorageSchema", "Telemetry", "TestSupport", "WriteAheadLog",
            lifecycle, logging,
        ]
    )
    executable("engram-simulation", ["CJemalloc", "ClusterSimulation", argumentParser])
}

/// What a test of real processes needs.
let realProcesses: [Target.Dependency] = [
    "AlertSending", "ClusterInterface", "MetricsModel", "ProcessSupport", "RemoteWrite",
    "RuleScripts", "Ruling", "engram-main", "engram-distributor", "engram-ingester",
    "engram-querier",
]

/// Tests of several layers that `make test` runs.
let crossLayer = layer("CrossLayer") {
    tests("ArchitectureTests", [])
    tests(
        "ScenarioTests",
        [
            "Assembly", "ClusterInterface", "ClusterMembership", "ClusterSimulation", "HashRing",
            "Ingestion", "Limits", "MetricsModel", "Ruling", "ServerAssembly",
        ]
    )
    tests("ClusterSimulationTests", ["ClusterSimulation"])
    tests(
        "FuzzTests",
        [
            "AccessControl", "BlockFormat", "ChunkCoding", "ClusterInterface", "ClusterTransport",
            "HeadStorage", "MetricsModel", "OTLP", "PromQL", "PrometheusBlocks", "RemoteWrite",
            "Ruling", "TextFormats", "WriteAheadLog", nioCore,
        ]
    )
    tests("QueryFuzzingTests", ["MetricsModel", "PromQL", "QueryFuzzing"])
    tests("SmokeTests", realProcesses)
    tests("TestRunnerTests", [])
}

/// The tests of `make test-system`.
let system = layer("System") {
    tests(
        "StorageSystemTests",
        [
            "ClusterInterface", "Compaction", "EmbeddedStorage", "Engram", "HashRing", "Importing",
            "LocalFiles", "Machine", "MetricsModel", "PostgresStorage", "Querying",
            "StorageFixtures", "StorageSchema", "SuiteScheduling", "TextFormats", "WriteAheadLog",
        ]
    )
    tests(
        "NetworkSystemTests",
        [
            "AccessControl", "AlertSending", "ClusterInterface", "ClusterTransport",
            "ConfigurationText", "Credentials", "JSONCoding", "Machine", "MetricsModel",
            "NetworkFixtures", "ObjectStorage", "OutgoingHTTP", "PromQL", "PrometheusAPI",
            "QueryClient", "Querying", "RuleScripts", "Ruling", "Services", "Settings",
            "SuiteScheduling", "Telemetry", "TraceSending", lifecycle, logging, nioCore,
        ]
    )
    tests(
        "DifferentialTests",
        ["MetricsModel", "PromQL", "QueryFuzzing", "RemoteWrite", "SuiteScheduling"]
    )
    tests("IntegrationTests", realProcesses + ["SuiteScheduling"], exclude: ["Clients/Python"])
}

/// The tests that only `make nightly` runs.
let nightly = layer("Nightly") {
    tests("EnduranceTests", realProcesses)
    tests("PlantedBugTests", ["ClusterSimulation"])
}

/// The names of the only test targets to build, if `make fuzz` or `make sanitize` has set them.
let selectedTests = Context.environment["ENGRAM_TEST_TARGETS"]?.split(separator: " ").map(
    String.init
)

let package = Package(
    name: "engram",
    products: [
        .library(
            name: "Engram",
            targets: [
                "MetricsModel", "ChunkCoding", "BlockFormat", "HeadStorage", "WriteAheadLog",
                "HashRing",
                "RemoteWrite", "PromQL", "ClusterInterface", "Distribution", "Ingestion",
                "Querying", "QueryScripts", "Compaction", "Engram",
            ]
        ),
        .executable(name: "engram", targets: ["engram-main"]),
        .executable(name: "engram-distributor", targets: ["engram-distributor"]),
        .executable(name: "engram-ingester", targets: ["engram-ingester"]),
        .executable(name: "engram-querier", targets: ["engram-querier"]),
    ],
    dependencies: [
        .package(
            url: "https://github.com/apple/swift-argument-parser",
            .upToNextMinor(from: "1.8.2")
        ),
        .package(
            url: "https://github.com/apple/swift-configuration",
            .upToNextMinor(from: "1.4.0"),
            traits: ["YAML", "CommandLineArguments"]
        ),
        .package(
            url: "https://github.com/apple/swift-distributed-tracing",
            .upToNextMinor(from: "1.7.3")
        ),
        .package(url: "https://github.com/apple/swift-http-types", .upToNextMinor(from: "1.8.0")),
        .package(url: "https://github.com/apple/swift-log", .upToNextMinor(from: "1.16.2")),
        .package(url: "https://github.com/apple/swift-metrics", .upToNextMinor(from: "2.13.0")),
        .package(url: "https://github.com/apple/swift-nio", .upToNextMinor(from: "2.101.2")),
        .package(url: "https://github.com/apple/swift-nio-http2", .upToNextMinor(from: "1.46.0")),
        .package(url: "https://github.com/apple/swift-nio-ssl", .upToNextMinor(from: "2.37.6")),
        .package(
            url: "https://github.com/hummingbird-project/hummingbird",
            .upToNextMinor(from: "2.28.1")
        ),
        .package(url: "https://github.com/jpsim/Yams", .upToNextMinor(from: "6.2.2")),
        .package(
            url: "https://github.com/swift-server/async-http-client",
            .upToNextMinor(from: "1.37.0")
        ),
        .package(
            url: "https://github.com/swift-server/swift-service-lifecycle",
            .upToNextMinor(from: "2.13.0")
        ),
    ],
    targets: [
        cLibraries, core, formats, cluster, runtime, roles, storage, network, process, tools,
        executables, fixtures, support, crossLayer, system, nightly,
    ].flatMap { $0 }.filter { !$0.isTest || selectedTests?.contains($0.name) ?? true },
    swiftLanguageModes: [.v6],
    cxxLanguageStandard: .cxx17
)

// MARK: Kinds of targets

@resultBuilder enum TargetList {
    static func buildBlock(_ targets: Target...) -> [Target] { targets }
}

/// Puts targets into the folder of their layer, and tests into the folder of that name in `Tests`.
func layer(
    _ name: String,
    in root: String = "Sources",
    @TargetList _ list: () -> [Target]
) -> [Target] {
    let targets = list()
    for target in targets where target.path == nil {
        target.path = "\(target.isTest ? "Tests" : root)/\(name)/\(target.name)"
    }
    return targets
}

/// The settings of every Swift target.
func strict() -> [SwiftSetting] {
    [
        .enableUpcomingFeature("ExistentialAny"),
        .enableUpcomingFeature("InternalImportsByDefault"),
        .enableUpcomingFeature("MemberImportVisibility"),
        .treatAllWarnings(as: .error),
    ]
}

func plain(_ name: String, _ uses: [Target.Dependency]) -> Target {
    .target(name: name, dependencies: uses, swiftSettings: strict())
}

/// A target that is called for each series: generic code is specialised across its border.
func fast(_ name: String, _ uses: [Target.Dependency]) -> Target {
    let across = SwiftSetting.unsafeFlags(
        ["-cross-module-optimization"],
        .when(configuration: .release)
    )
    return .target(name: name, dependencies: uses, swiftSettings: strict() + [across])
}

/// A target of tests that is optimised in debug builds too, because it would take longer than the code under test.
func optimized(_ name: String, _ uses: [Target.Dependency]) -> Target {
    let flag = SwiftSetting.unsafeFlags(["-O"], .when(configuration: .debug))
    return .target(name: name, dependencies: uses, swiftSettings: strict() + [flag])
}

func executable(_ name: String, _ uses: [Target.Dependency]) -> Target {
    .executableTarget(name: name, dependencies: uses, swiftSettings: strict())
}

func tests(_ name: String, _ uses: [Target.Dependency], exclude: [String] = []) -> Target {
    .testTarget(
        name: name,
        dependencies: uses + ["TestSupport"],
        exclude: exclude,
        swiftSettings: strict()
    )
}

func systemLibrary(_ name: String, pkgConfig: String?, apt: String) -> Target {
    .systemLibrary(name: name, pkgConfig: pkgConfig, providers: [.apt([apt])])
}

/// C or C++ code of ours in front of a library.
func shim(_ name: String, linking libraries: [String]) -> Target {
    .target(name: name, linkerSettings: libraries.map { .linkedLibrary($0) })
}

func product(_ name: String, _ package: String) -> Target.Dependency {
    .product(name: name, package: package)
}
