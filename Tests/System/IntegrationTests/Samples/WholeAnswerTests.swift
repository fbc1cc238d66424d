import Foundation
import ProcessSupport
import TestSupport
import Testing

extension IntegrationTests {
    /// Large responses must arrive in full through a proxy and over a network.
    ///
    /// A direct loopback connection cannot test this, because such responses fit into its buffers.
    @Suite struct WholeAnswerTests {}
}

extension IntegrationTests.WholeAnswerTests {
    /// 50,000 points, 1.4 MB.
    private static let path = "/prometheus/api/v1/query?query=vector(1.2345678)%5B50000s:1s%5D"

    /// Gets the response with curl, and checks its length against the header.
    private static func expectWhole(
        _ address: String,
        options: [String] = [],
        from prefix: [String] = []
    ) throws {
        let command = ["curl", "-sS", "--max-time", "60", "-o", "/dev/null"] + options
        let format = "%{http_code} %{size_download} %header{content-length}"
        let result = try Command.run(
            prefix + command + ["-w", format, "http://\(address)\(Self.path)"]
        )
        let numbers = result.split(separator: " ").compactMap { Int($0) }
        try #require(numbers.count == 3, "\(result)")
        #expect(numbers[0] == 200)
        #expect(numbers[1] == numbers[2])
        #expect(numbers[1] > 1_000_000)
    }

    @Test(.enabled(if: NginxProcess.isInstalled, "nginx is not installed"))
    func `nginx with its default settings passes whole responses on`() throws {
        let engram = try SharedServers.engram()
        let nginx = try NginxProcess(upstream: engram.port)
        for _ in 0..<10 {
            try Self.expectWhole(
                "127.0.0.1:\(nginx.port)",
                options: ["-H", "X-Scope-OrgID: \(engram.tenant)"]
            )
        }
    }

    @Test func `a process that is told to stop still sends whole responses`() throws {
        let engram = try EngramProcess.single()
        let folder = try ScratchFolder("download")
        let (body, port) = (folder.file("body"), engram.port)
        // 300,000 points, 8 MB: more than fits between the processes.
        let path = "/api/v1/query?query=vector(1.2345678)%5B300000s:1s%5D"
        let download = Background {
            try Command.run([
                "curl", "-sS", "--max-time", "60", "--limit-rate", "4M", "-o", body, "-w",
                "%header{content-length}", "http://127.0.0.1:\(port)\(path)",
            ])
        }
        try eventually(within: 60, "a first byte") { try Self.size(of: body) > 0 }
        engram.terminate()
        let length = try #require(Int(try download.join()))
        #expect(length > 7_000_000)
        #expect(try Self.size(of: body) == length)
        #expect(try engram.exitStatus() == 0)
    }

    /// In bytes; 0 if the file does not exist.
    private static func size(of file: String) throws -> Int {
        guard FileManager.default.fileExists(atPath: file) else { return 0 }
        return try FileManager.default.attributesOfItem(atPath: file)[.size] as? Int ?? 0
    }

    @Test(arguments: [["-H", "Connection: close"], ["--http1.0"], []])
    func `a client on another host gets whole responses`(options: [String]) throws {
        let host: IsolatedHost
        do {
            host = try IsolatedHost()
        } catch {
            try Test.cancel("the machine allows no network of its own: \(error)")
        }
        let folder = try ScratchFolder("engram")
        let address = "\(host.outerAddress):\(try LoopbackPort.free())"
        let engram = try RunningProgram(
            command: [
                try Executable.engram.path, "--http-listen", address, "--data-directory",
                folder.file("data"), "--telemetry-self-monitoring-interval", "0",
            ],
            log: folder.file("log")
        )
        try eventually(within: 60, "readiness: \(folder.tail(of: "log"))") {
            (try? Command.run(["curl", "-sSf", "http://\(address)/ready"])) != nil
        }
        for _ in 0..<5 { try Self.expectWhole(address, options: options, from: host.prefix) }
        #expect(engram.isRunning)
    }
}
