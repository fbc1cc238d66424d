import Foundation
import Synchronization

/// A real S3 server on 127.0.0.1 that ends with this object, or with the test process.
package final class ThrowawayS3: Sendable {
    package enum Product: String, CaseIterable, Sendable {
        case minio
        /// The gateway of Ceph, with one monitor and one storage daemon that keeps the objects in memory.
        case radosgw

        /// The products that this run tests.
        ///
        /// Ceph is large and starts slowly, so it is included only if `ENGRAM_TEST_CEPH` is 1.
        package static var allCases: [Product] {
            ProcessInfo.processInfo.environment["ENGRAM_TEST_CEPH"] == "1"
                ? [.minio, .radosgw] : [.minio]
        }

        /// Why this server is unavailable on this machine; nil if it is available.
        package var unavailableReason: String? {
            let programs = self == .minio ? ["minio"] : ThrowawayCeph.programs
            return (programs + ["curl"]).first { ThrowawayS3.find($0) == nil }
                .map { "\($0) is not installed" }
        }
    }

    package static let accessKeyID = "engram-tests"
    package static let secretAccessKey = "secret/of+the-tests"
    package static let region = "us-east-1"

    package let port: Int
    package let endpoint: String
    private let folder: URL
    private let command: [String]
    private let trustRoots: String?
    private let ceph: ThrowawayCeph?
    private let process = Mutex<TetheredProcess?>(nil)

    private static let running = Mutex<[Product: ThrowawayS3]>([:])

    /// One server for all tests of the process; they must not stop it.
    package static func shared(_ product: Product) throws -> ThrowawayS3 {
        try running.withLock { running in
            let server = try running[product] ?? ThrowawayS3(product)
            running[product] = server
            return server
        }
    }

    /// - Parameters:
    ///   - authority: If given, MinIO uses TLS with a certificate that this authority issues.
    ///   - variables: More settings of MinIO, as `NAME=VALUE`.
    package init(
        _ product: Product,
        authority: TestAuthority? = nil,
        variables: [String] = []
    ) throws {
        if let reason = product.unavailableReason { throw TestSupportError(reason) }
        precondition(product == .minio || authority == nil && variables.isEmpty, "only for MinIO")
        folder = try Self.makeFolder(product.rawValue)
        ceph = product == .radosgw ? try ThrowawayCeph() : nil
        port = try LoopbackPort.free()
        endpoint = "\(authority == nil ? "http" : "https")://127.0.0.1:\(port)"
        trustRoots = authority?.trustRoots
        if let issued = try authority?.issue("s3") {
            let files = FileManager.default
            try files.copyItem(atPath: issued.certificate, toPath: folder.path + "/public.crt")
            try files.copyItem(atPath: issued.key, toPath: folder.path + "/private.key")
        }
        command =
            ceph?.gateway(port: port) ?? Self.minio(port: port, folder: folder.path, variables)
        try restart()
    }

    deinit {
        kill()
        try? FileManager.default.removeItem(at: folder)
    }

    /// Makes an empty bucket, and returns its name.
    package func makeBucket() throws -> String {
        let name = "test-" + UUID().uuidString.prefix(13).lowercased()
        try request("PUT", "/" + name)
        return name
    }

    /// The flags with which a process uses the prefix `engram` of a bucket.
    package func flags(bucket: String) -> [String] {
        [
            "--store-objects=s3://\(bucket)/engram", "--objects-endpoint=\(endpoint)",
            "--objects-region=\(Self.region)", "--objects-access-key-id=\(Self.accessKeyID)",
            "--objects-secret-access-key=\(Self.secretAccessKey)",
        ]
    }

    /// The first 1000 keys of a bucket, still XML-escaped, read without our own S3 client.
    package func keys(in bucket: String) throws -> [String] {
        try request("GET", "/" + bucket).matches(of: /<Key>(.*?)<\/Key>/).map { String($0.1) }
    }

    /// - Parameter key: A key that needs no URL escaping.
    package func remove(_ key: String, from bucket: String) throws {
        try request("DELETE", "/\(bucket)/\(key)")
    }

    /// Ends the server as a crash does; its objects stay.
    package func kill() {
        process.withLock { $0.take() }?.stop(signal: SIGKILL, keepingFolder: true)
    }

    /// Starts the server again on its port, and waits until it takes writes.
    package func restart() throws {
        kill()
        let started = try TetheredProcess(command: command, folder: folder, stopSignal: "KILL")
        process.withLock { $0 = started }
        let deadline = ContinuousClock.now + .seconds(120)
        while true {
            do {
                _ = try makeBucket()
                return
            } catch {
                guard ContinuousClock.now < deadline else {
                    let log = try? String(
                        contentsOfFile: folder.path + "/server.log",
                        encoding: .utf8
                    )
                    throw TestSupportError("\(error)\n\(log?.suffix(2000) ?? "")")
                }
                usleep(100_000)
            }
        }
    }

    /// Suspends the server: connections are accepted, and nothing is answered.
    package func pause() { send(SIGSTOP) }

    package func resume() { send(SIGCONT) }

    static func makeFolder(_ name: String) throws -> URL {
        let folder = FileManager.default.temporaryDirectory
            .appendingPathComponent("engram-\(name)-\(UUID().uuidString.prefix(13))")
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: false)
        return folder
    }

    private func send(_ signal: Int32) {
        if let id = process.withLock({ $0?.processID }) { Glibc.kill(id, signal) }
    }

    /// Sends a request without a body.
    @discardableResult
    private func request(_ method: String, _ path: String) throws -> String {
        let emptyHash = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"
        let options = [
            "--disable", "--silent", "--show-error", "--fail", "--noproxy", "*", "--max-time", "60",
            "--aws-sigv4", "aws:amz:\(Self.region):s3",
            "--user", "\(Self.accessKeyID):\(Self.secretAccessKey)",
            "--header", "x-amz-content-sha256: \(emptyHash)", "--request", method,
        ]
        return try Command.run(
            ["curl"] + options + (trustRoots.map { ["--cacert", $0] } ?? []) + [endpoint + path]
        )
    }

    private static func find(_ program: String) -> String? {
        let installed = Checkout.file(".build-tools/minio/bin/" + program).path
        return FileManager.default.isExecutableFile(atPath: installed)
            ? installed : Command.find(program)
    }

    private static func minio(port: Int, folder: String, _ variables: [String]) -> [String] {
        [
            "env", "-i", "HOME=\(folder)", "PATH=/usr/bin:/bin", "MINIO_ROOT_USER=\(accessKeyID)",
            "MINIO_ROOT_PASSWORD=\(secretAccessKey)",
            // Once its region is set, MinIO refuses requests that are signed for another region.
            "MINIO_SITE_REGION=\(region)",
            // It must talk to nobody but the tests.
            "MINIO_UPDATE=off", "MINIO_CALLHOME_ENABLE=off", "MINIO_BROWSER=off",
            "AWS_EC2_METADATA_DISABLED=true",
        ] + variables + [
            find("minio") ?? "minio", "server", "--quiet", "--address=127.0.0.1:\(port)",
            "--certs-dir=\(folder)", folder + "/objects",
        ]
    }
}
