// swift-tools-version: 6.2
import PackageDescription

/// The URL of Engram's repository; `make example` sets it.
let repository = Context.environment["ENGRAM_REPOSITORY"] ?? ""

let package = Package(
    name: "thermometer",
    dependencies: [
        repository.isEmpty
            ? .package(name: "engram", path: "../..") : .package(url: repository, branch: "main")
    ],
    targets: [
        .executableTarget(
            name: "thermometer",
            dependencies: [.product(name: "Engram", package: "engram")],
            path: "Sources"
        )
    ]
)
