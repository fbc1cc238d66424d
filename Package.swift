// swift-tools-version: 6.2
import PackageDescription

/// The settings of every target of ours.
let strict: [SwiftSetting] = [
    .enableUpcomingFeature("ExistentialAny"),
    .enableUpcomingFeature("InternalImportsByDefault"),
    .enableUpcomingFeature("MemberImportVisibility"),
    .treatAllWarnings(as: .error),
]

/// Core and roles call each other for each series: generic code is specialised across their borders.
let fast: [SwiftSetting] =
    strict + [.unsafeFlags(["-cross-module-optimization"], .when(configuration: .release))]

let package = Package(
    name: "engram",
    products: [
        .library(
            name: "Engram",
            targets: [
                "MetricsModel", "ChunkCoding", "BlockFormat", "HeadStorage", "WriteAheadLog",
                "HashRing",
                "RemoteWrite", "PromQL", "ClusterInterface", "Distribution", "Ingestion",
                "Querying", "QueryScripts", "Compaction",
            ]
        ),
        .executable(name: "engram", targets: ["engram"]),
        .executable(name: "engram-distributor", targets: ["engram-distributor"]),
        .executable(name: "engram-ingester", targets: ["engram-ingester"]),
        .executable(name: "engram-querier", targets: ["engram-querier"]),
    ],
    dependencies: [
        .package(url: "https://github.com/apple/swift-argument-parser", from: "1.8.2"),
        .package(
            url: "https://github.com/apple/swift-configuration",
            from: "1.4.0",
            traits: ["YAML", "CommandLineArguments"]
        ),
        .package(url: "https://github.com/apple/swift-http-types", from: "1.8.0"),
        .package(url: "https://github.com/apple/swift-log", from: "1.16.2"),
        .package(url: "https://github.com/apple/swift-metrics", from: "2.13.0"),
        .package(url: "https://github.com/apple/swift-nio", from: "2.101.2"),
        .package(url: "https://github.com/apple/swift-nio-http2", from: "1.46.0"),
        .package(url: "https://github.com/apple/swift-nio-ssl", from: "2.37.6"),
        .package(url: "https://github.com/hummingbird-project/hummingbird", from: "2.28.1"),
        .package(url: "https://github.com/jpsim/Yams", from: "6.2.2"),
        .package(url: "https://github.com/swift-server/async-http-client", from: "1.37.0"),
        .package(url: "https://github.com/swift-server/swift-service-lifecycle", from: "2.13.0"),
    ],
    targets: [
        // C libraries
        .systemLibrary(name: "CCrypto", pkgConfig: "libcrypto", providers: [.apt(["libssl-dev"])]),
        .target(name: "CHashing"),
        .target(name: "CRE2", linkerSettings: [.linkedLibrary("re2")]),
        .target(name: "CJemalloc", linkerSettings: [.linkedLibrary("jemalloc")]),
        .systemLibrary(name: "CLibpq", pkgConfig: "libpq", providers: [.apt(["libpq-dev"])]),
        .target(name: "CResolver", linkerSettings: [.linkedLibrary("resolv")]),
        .systemLibrary(name: "CSnappy", providers: [.apt(["libsnappy-dev"])]),
        .systemLibrary(
            name: "CSQLite",
            pkgConfig: "sqlite3",
            providers: [.apt(["libsqlite3-dev"])]
        ),
        .systemLibrary(name: "CZlib", pkgConfig: "zlib", providers: [.apt(["zlib1g-dev"])]),
        .systemLibrary(name: "CZstd", pkgConfig: "libzstd", providers: [.apt(["libzstd-dev"])]),

        // Pure core
        .target(name: "MetricsModel", dependencies: ["CHashing", "CRE2"], swiftSettings: fast),
        .target(name: "ChunkCoding", dependencies: ["MetricsModel"], swiftSettings: fast),
        .target(
            name: "BlockFormat",
            dependencies: ["CHashing", "CZstd", "ChunkCoding", "MetricsModel"],
            swiftSettings: fast
        ),
        .target(
            name: "HeadStorage",
            dependencies: ["CHashing", "ChunkCoding", "MetricsModel"],
            swiftSettings: fast
        ),
        .target(
            name: "WriteAheadLog",
            dependencies: ["CHashing", "MetricsModel"],
            swiftSettings: fast
        ),
        .target(name: "HashRing", dependencies: ["MetricsModel"], swiftSettings: fast),
        .target(
            name: "RemoteWrite",
            dependencies: ["CHashing", "CSnappy", "MetricsModel"],
            swiftSettings: fast
        ),
        .target(name: "PromQL", dependencies: ["CHashing", "MetricsModel"], swiftSettings: fast),

        .target(
            name: "YAMLCoding",
            dependencies: ["MetricsModel", .product(name: "Yams", package: "Yams")],
            swiftSettings: strict
        ),
        .target(
            name: "AccessControl",
            dependencies: ["CCrypto", "MetricsModel"],
            swiftSettings: strict
        ),

        // Seam
        .target(
            name: "ClusterInterface",
            dependencies: ["BlockFormat", "ChunkCoding", "HashRing", "MetricsModel"],
            swiftSettings: fast
        ),

        // Roles
        .target(
            name: "ClusterMembership",
            dependencies: ["ClusterInterface", "HashRing", "MetricsModel"],
            swiftSettings: fast
        ),
        .target(
            name: "Distribution",
            dependencies: [
                "CHashing", "ClusterInterface", "HashRing", "MetricsModel", "RemoteWrite",
                .product(name: "CoreMetrics", package: "swift-metrics"),
            ],
            swiftSettings: fast
        ),
        .target(
            name: "Ingestion",
            dependencies: [
                "BlockFormat", "ChunkCoding", "ClusterInterface", "HashRing", "HeadStorage",
                "MetricsModel", "WriteAheadLog",
                .product(name: "CoreMetrics", package: "swift-metrics"),
            ],
            swiftSettings: fast
        ),
        .target(
            name: "Compaction",
            dependencies: [
                "BlockFormat", "ClusterInterface", "MetricsModel",
                .product(name: "CoreMetrics", package: "swift-metrics"),
            ],
            swiftSettings: fast
        ),
        .target(
            name: "Querying",
            dependencies: [
                "BlockFormat", "ChunkCoding", "ClusterInterface", "MetricsModel", "PromQL",
                .product(name: "CoreMetrics", package: "swift-metrics"),
            ],
            swiftSettings: fast
        ),
        .target(
            name: "Ruling",
            dependencies: ["CHashing", "ClusterInterface", "MetricsModel", "PromQL", "YAMLCoding"],
            swiftSettings: fast
        ),
        .target(
            name: "RuleScripts",
            dependencies: [
                "ClusterInterface", "MetricsModel", "PromQL", "QueryScripts", "Querying", "Ruling",
                "YAMLCoding",
            ],
            swiftSettings: strict
        ),
        .target(
            name: "QueryScripts",
            dependencies: [
                "BlockFormat", "ChunkCoding", "ClusterInterface", "HeadStorage", "MetricsModel",
                "PromQL", "Querying",
            ],
            swiftSettings: fast
        ),

        // Edges
        .target(
            name: "PrometheusAPI",
            dependencies: [
                "AccessControl", "CZlib", "CZstd", "ChunkCoding", "ClusterInterface", "Compaction",
                "Distribution", "HashRing", "Ingestion", "MetricsModel", "PromQL", "Querying",
                "RemoteWrite", "Ruling", "WebInterface",
                .product(name: "CoreMetrics", package: "swift-metrics"),
                .product(name: "HTTPTypes", package: "swift-http-types"),
                .product(name: "Hummingbird", package: "hummingbird"),
                .product(name: "HummingbirdCore", package: "hummingbird"),
                .product(name: "HummingbirdHTTP2", package: "hummingbird"),
                .product(name: "Logging", package: "swift-log"),
                .product(name: "NIOCore", package: "swift-nio"),
                .product(name: "NIOHTTP1", package: "swift-nio"),
                .product(name: "NIOHTTP2", package: "swift-nio-http2"),
                .product(name: "NIOTLS", package: "swift-nio"),
                .product(name: "ServiceLifecycle", package: "swift-service-lifecycle"),
            ],
            swiftSettings: fast
        ),
        // The files are text in the executable; `files.c` names them.
        .target(name: "WebInterface", exclude: ["page"]),
        .target(
            name: "BlockInspection",
            dependencies: ["BlockFormat", "ClusterInterface", "MetricsModel"],
            swiftSettings: strict
        ),
        .target(name: "CapacityPlanning", dependencies: ["HashRing"], swiftSettings: strict),
        .target(
            name: "Diagnosis",
            dependencies: [
                "ClusterInterface", "HashRing", "MetricsModel", "QueryClient", "Querying",
                "ServiceSupport", "StorageSchema",
            ],
            swiftSettings: strict
        ),
        .target(
            name: "QueryClient",
            dependencies: [
                "AccessControl", "MetricsModel",
                .product(name: "AsyncHTTPClient", package: "async-http-client"),
                .product(name: "NIOSSL", package: "swift-nio-ssl"),
                .product(name: "NIOCore", package: "swift-nio"),
                .product(name: "NIOHTTP1", package: "swift-nio"),
                .product(name: "NIOPosix", package: "swift-nio"),
            ],
            swiftSettings: strict
        ),
        .target(
            name: "ClusterTransport",
            dependencies: [
                "ChunkCoding", "ClusterInterface", "MetricsModel", "PromQL",
                .product(name: "Logging", package: "swift-log"),
                .product(name: "NIOCore", package: "swift-nio"),
                .product(name: "NIOHPACK", package: "swift-nio-http2"),
                .product(name: "NIOHTTP2", package: "swift-nio-http2"),
                .product(name: "NIOPosix", package: "swift-nio"),
                .product(name: "NIOSSL", package: "swift-nio-ssl"),
                .product(name: "NIOTLS", package: "swift-nio"),
            ],
            swiftSettings: fast
        ),
        .target(
            name: "SchemaMigrations",
            path: "migrations",
            resources: [.embedInCode("sql")],
            swiftSettings: strict
        ),
        .target(
            name: "StorageSchema",
            dependencies: ["ClusterInterface", "HashRing", "MetricsModel", "SchemaMigrations"],
            swiftSettings: strict
        ),
        .target(
            name: "PostgresStorage",
            dependencies: [
                "CLibpq", "ClusterInterface", "MetricsModel", "SchemaMigrations", "StorageSchema",
            ],
            swiftSettings: strict
        ),
        .target(
            name: "EmbeddedStorage",
            dependencies: [
                "CSQLite", "ClusterInterface", "LocalFiles", "MetricsModel", "SchemaMigrations",
                "StorageSchema",
            ],
            swiftSettings: strict
        ),
        .target(
            name: "LocalFiles",
            dependencies: [
                "CHashing", "ClusterInterface", "MetricsModel", "WriteAheadLog",
                .product(name: "CoreMetrics", package: "swift-metrics"),
            ],
            swiftSettings: strict
        ),
        .target(
            name: "ServiceSupport",
            dependencies: [
                "AccessControl", "ClusterInterface", "Compaction", "Distribution", "Ingestion",
                "MetricsModel", "PromQL", "Querying", "RemoteWrite", "YAMLCoding",
                .product(name: "Configuration", package: "swift-configuration"),
                .product(name: "CoreMetrics", package: "swift-metrics"),
                .product(name: "Logging", package: "swift-log"),
                .product(name: "ServiceLifecycle", package: "swift-service-lifecycle"),
                .product(name: "UnixSignals", package: "swift-service-lifecycle"),
            ],
            swiftSettings: strict
        ),

        // Wiring
        .target(
            name: "Services",
            dependencies: [
                "AccessControl", "CResolver", "ClusterInterface", "ClusterMembership",
                "ClusterTransport",
                "Compaction", "Distribution", "EmbeddedStorage", "HashRing", "Ingestion",
                "LocalFiles", "MetricsModel", "PostgresStorage", "PromQL", "PrometheusAPI",
                "QueryClient", "Querying", "RemoteWrite", "Ruling", "ServiceSupport",
                "StorageSchema",
                .product(name: "AsyncHTTPClient", package: "async-http-client"),
                .product(name: "CoreMetrics", package: "swift-metrics"),
                .product(name: "Logging", package: "swift-log"),
                .product(name: "NIOCore", package: "swift-nio"),
                .product(name: "NIOHTTP1", package: "swift-nio"),
                .product(name: "NIOPosix", package: "swift-nio"),
                .product(name: "NIOSSL", package: "swift-nio-ssl"),
                .product(name: "ServiceLifecycle", package: "swift-service-lifecycle"),
            ],
            swiftSettings: strict
        ),
        .target(
            name: "Commands",
            dependencies: [
                "AccessControl", "BlockInspection", "CapacityPlanning", "ClusterInterface",
                "Compaction", "Diagnosis", "HashRing", "MetricsModel", "PromQL", "PrometheusAPI",
                "QueryClient", "QueryScripts", "RemoteWrite", "RuleScripts", "Ruling",
                "ServiceSupport", "Services",
                .product(name: "ArgumentParser", package: "swift-argument-parser"),
            ],
            swiftSettings: strict
        ),
        .executableTarget(
            name: "engram",
            dependencies: ["CJemalloc", "Commands"],
            swiftSettings: strict
        ),
        .executableTarget(
            name: "engram-distributor",
            dependencies: ["CJemalloc", "Services"],
            swiftSettings: strict
        ),
        .executableTarget(
            name: "engram-ingester",
            dependencies: ["CJemalloc", "Services"],
            swiftSettings: strict
        ),
        .executableTarget(
            name: "engram-querier",
            dependencies: ["CJemalloc", "Services"],
            swiftSettings: strict
        ),

        // Tests
        .target(name: "TestSupport", dependencies: ["CSnappy"], swiftSettings: strict),
        .target(
            name: "QueryFuzzing",
            dependencies: ["MetricsModel", "PromQL"],
            swiftSettings: strict
        ),
        .target(
            name: "ClusterSimulation",
            dependencies: [
                "ChunkCoding", "ClusterInterface", "ClusterMembership", "Compaction",
                "Distribution", "HashRing", "Ingestion", "MetricsModel", "PromQL", "Querying",
                "TestSupport",
                "WriteAheadLog",
            ],
            swiftSettings: strict
        ),
        .executableTarget(
            name: "engram-simulation",
            dependencies: [
                "ClusterSimulation",
                .product(name: "ArgumentParser", package: "swift-argument-parser"),
            ],
            swiftSettings: strict
        ),
        .testTarget(
            name: "ClusterSimulationTests",
            dependencies: ["ClusterSimulation"],
            swiftSettings: strict
        ),
        .testTarget(
            name: "QueryFuzzingTests",
            dependencies: ["MetricsModel", "PromQL", "QueryFuzzing", "TestSupport"],
            swiftSettings: strict
        ),
        .testTarget(
            name: "DifferentialTests",
            dependencies: ["MetricsModel", "PromQL", "QueryFuzzing", "RemoteWrite", "TestSupport"],
            swiftSettings: strict
        ),
        .testTarget(
            name: "FuzzTests",
            dependencies: [
                "AccessControl", "BlockFormat", "ChunkCoding", "ClusterInterface",
                "ClusterTransport", "HeadStorage", "MetricsModel", "PromQL", "RemoteWrite",
                "Ruling", "TestSupport", "WriteAheadLog",
                .product(name: "NIOCore", package: "swift-nio"),
            ],
            swiftSettings: strict
        ),
        .testTarget(name: "ArchitectureTests", swiftSettings: strict),
        .testTarget(name: "TestRunnerTests", dependencies: ["TestSupport"], swiftSettings: strict),
        .testTarget(
            name: "RulingTests",
            dependencies: [
                "ClusterInterface", "MetricsModel", "PromQL", "QueryScripts", "RuleScripts",
                "Ruling",
            ],
            swiftSettings: strict
        ),
        .testTarget(
            name: "YAMLCodingTests",
            dependencies: ["MetricsModel", "TestSupport", "YAMLCoding"],
            swiftSettings: strict
        ),
        .testTarget(
            name: "AccessControlTests",
            dependencies: ["AccessControl", "MetricsModel", "TestSupport"],
            swiftSettings: strict
        ),
        .testTarget(
            name: "ClusterMembershipTests",
            dependencies: ["ClusterInterface", "ClusterMembership", "HashRing", "MetricsModel"],
            swiftSettings: strict
        ),
        .testTarget(
            name: "MetricsModelTests",
            dependencies: ["MetricsModel", "TestSupport"],
            swiftSettings: strict
        ),
        .testTarget(
            name: "ClusterInterfaceTests",
            dependencies: [
                "ClusterInterface", "ClusterTransport", "Distribution", "EmbeddedStorage",
                "HashRing", "Ingestion", "LocalFiles", "MetricsModel", "Querying", "StorageSchema",
                "TestSupport",
                .product(name: "Logging", package: "swift-log"),
            ],
            swiftSettings: strict
        ),
        .testTarget(
            name: "ChunkCodingTests",
            dependencies: ["ChunkCoding", "MetricsModel", "TestSupport"],
            exclude: ["Golden"],
            swiftSettings: strict
        ),
        .testTarget(
            name: "BlockFormatTests",
            dependencies: ["BlockFormat", "CZstd", "MetricsModel", "TestSupport"],
            exclude: ["Golden"],
            swiftSettings: strict
        ),
        .testTarget(
            name: "BlockInspectionTests",
            dependencies: [
                "BlockFormat", "BlockInspection", "ClusterInterface", "MetricsModel",
            ],
            swiftSettings: strict
        ),
        .testTarget(
            name: "HeadStorageTests",
            dependencies: [
                "ChunkCoding", "ClusterInterface", "HeadStorage", "MetricsModel", "TestSupport",
            ],
            swiftSettings: strict
        ),
        .testTarget(
            name: "WriteAheadLogTests",
            dependencies: ["MetricsModel", "TestSupport", "WriteAheadLog"],
            exclude: ["Golden"],
            swiftSettings: strict
        ),
        .testTarget(
            name: "HashRingTests",
            dependencies: ["HashRing", "TestSupport"],
            swiftSettings: strict
        ),
        .testTarget(
            name: "CapacityPlanningTests",
            dependencies: ["CapacityPlanning", "TestSupport"],
            swiftSettings: strict
        ),
        .testTarget(
            name: "DiagnosisTests",
            dependencies: [
                "ClusterInterface", "Diagnosis", "HashRing", "MetricsModel", "StorageSchema",
            ],
            swiftSettings: strict
        ),
        .testTarget(
            name: "QueryClientTests",
            dependencies: [
                "MetricsModel", "QueryClient",
                .product(name: "AsyncHTTPClient", package: "async-http-client"),
                .product(name: "NIOCore", package: "swift-nio"),
                .product(name: "NIOPosix", package: "swift-nio"),
            ],
            swiftSettings: strict
        ),
        .testTarget(
            name: "CommandsTests",
            dependencies: [
                "BlockInspection", "CapacityPlanning", "Commands", "MetricsModel", "QueryClient",
                .product(name: "ArgumentParser", package: "swift-argument-parser"),
            ],
            swiftSettings: strict
        ),
        .testTarget(
            name: "RemoteWriteTests",
            dependencies: ["MetricsModel", "RemoteWrite", "TestSupport"],
            swiftSettings: strict
        ),
        .testTarget(
            name: "PromQLTests",
            dependencies: ["MetricsModel", "PromQL", "TestSupport"],
            swiftSettings: strict
        ),
        .testTarget(
            name: "DistributionTests",
            dependencies: [
                "ClusterInterface", "Distribution", "HashRing", "MetricsModel", "RemoteWrite",
                "TestSupport",
                .product(name: "CoreMetrics", package: "swift-metrics"),
            ],
            swiftSettings: strict
        ),
        .testTarget(
            name: "IngestionTests",
            dependencies: [
                "BlockFormat", "ChunkCoding", "ClusterInterface", "HeadStorage", "Ingestion",
                "MetricsModel", "TestSupport", "WriteAheadLog",
            ],
            swiftSettings: strict
        ),
        .testTarget(
            name: "CompactionTests",
            dependencies: [
                "BlockFormat", "ClusterInterface", "Compaction", "EmbeddedStorage", "Ingestion",
                "LocalFiles", "MetricsModel", "PromQL", "Querying", "StorageSchema", "TestSupport",
            ],
            swiftSettings: strict
        ),
        .testTarget(
            name: "QueryingTests",
            dependencies: [
                "BlockFormat", "ChunkCoding", "ClusterInterface", "MetricsModel", "PromQL",
                "Querying", "TestSupport",
            ],
            swiftSettings: strict
        ),
        .testTarget(
            name: "QueryScriptsTests",
            dependencies: ["MetricsModel", "PromQL", "QueryScripts", "Querying"],
            exclude: ["Scripts"],
            swiftSettings: strict
        ),
        .testTarget(
            name: "PrometheusAPITests",
            dependencies: [
                "AccessControl", "CZlib", "CZstd", "ChunkCoding", "ClusterInterface",
                "ClusterTransport", "Compaction", "Distribution", "EmbeddedStorage", "HashRing",
                "Ingestion", "MetricsModel", "PromQL", "PrometheusAPI", "QueryClient", "Querying",
                "RemoteWrite", "RuleScripts", "Ruling", "StorageSchema", "TestSupport",
                .product(name: "HTTPTypes", package: "swift-http-types"),
                .product(name: "Hummingbird", package: "hummingbird"),
                .product(name: "HummingbirdCore", package: "hummingbird"),
                .product(name: "HummingbirdHTTP2", package: "hummingbird"),
                .product(name: "HummingbirdTesting", package: "hummingbird"),
                .product(name: "Logging", package: "swift-log"),
                .product(name: "NIOCore", package: "swift-nio"),
                .product(name: "NIOEmbedded", package: "swift-nio"),
                .product(name: "NIOPosix", package: "swift-nio"),
                .product(name: "Yams", package: "Yams"),
            ],
            swiftSettings: strict
        ),
        .testTarget(
            name: "ClusterTransportTests",
            dependencies: [
                "ChunkCoding", "ClusterInterface", "ClusterTransport", "MetricsModel",
                "TestSupport",
                .product(name: "Logging", package: "swift-log"),
                .product(name: "NIOCore", package: "swift-nio"),
                .product(name: "NIOEmbedded", package: "swift-nio"),
                .product(name: "NIOHPACK", package: "swift-nio-http2"),
                .product(name: "NIOHTTP2", package: "swift-nio-http2"),
                .product(name: "NIOPosix", package: "swift-nio"),
            ],
            exclude: ["Recorded"],
            swiftSettings: strict
        ),
        .testTarget(
            name: "StorageSchemaTests",
            dependencies: [
                "ClusterInterface", "MetricsModel", "SchemaMigrations", "StorageSchema",
            ],
            swiftSettings: strict
        ),
        .testTarget(
            name: "StorageTests",
            dependencies: [
                "ClusterInterface", "EmbeddedStorage", "HashRing", "MetricsModel",
                "PostgresStorage", "SchemaMigrations", "StorageSchema", "TestSupport",
            ],
            swiftSettings: strict
        ),
        .testTarget(
            name: "PostgresStorageTests",
            dependencies: [
                "ClusterInterface", "HashRing", "MetricsModel", "PostgresStorage",
                "SchemaMigrations", "StorageSchema", "TestSupport",
            ],
            swiftSettings: strict
        ),
        .testTarget(
            name: "LocalFilesTests",
            dependencies: [
                "ClusterInterface", "LocalFiles", "MetricsModel", "TestSupport", "WriteAheadLog",
            ],
            swiftSettings: strict
        ),
        .testTarget(
            name: "ServiceSupportTests",
            dependencies: [
                "ClusterInterface", "Ingestion", "MetricsModel", "ServiceSupport", "TestSupport",
                .product(name: "CoreMetrics", package: "swift-metrics"),
                .product(name: "Logging", package: "swift-log"),
                .product(name: "ServiceLifecycle", package: "swift-service-lifecycle"),
            ],
            exclude: ["Cortex"],
            swiftSettings: strict
        ),
        .testTarget(
            name: "ServicesTests",
            dependencies: [
                "AccessControl", "ClusterInterface", "EmbeddedStorage", "Ingestion", "MetricsModel",
                "PrometheusAPI", "RuleScripts", "Ruling", "ServiceSupport", "Services",
                "StorageSchema", "TestSupport",
                .product(name: "Logging", package: "swift-log"),
                .product(name: "ServiceLifecycle", package: "swift-service-lifecycle"),
            ],
            swiftSettings: strict
        ),
        .testTarget(
            name: "IntegrationTests",
            dependencies: [
                "MetricsModel", "RemoteWrite", "TestSupport", "engram", "engram-distributor",
                "engram-ingester", "engram-querier",
            ],
            swiftSettings: strict
        ),
    ],
    swiftLanguageModes: [.v6],
    cxxLanguageStandard: .cxx17
)
