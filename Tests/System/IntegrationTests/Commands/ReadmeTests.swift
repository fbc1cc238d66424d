import Foundation
import Glibc
import ProcessSupport
import TestSupport
import Testing

extension IntegrationTests {
    @Suite struct ReadmeTests {
        private let page: ManualPage
        private let folder: ScratchFolder
        /// Replaces the default address, which may be taken.
        private let address: String

        init() throws {
            page = try ManualPage("README.md")
            folder = try ScratchFolder("readme")
            address = "127.0.0.1:\(try LoopbackPort.free())"
        }
    }
}

extension IntegrationTests.ReadmeTests {
    private static let firstQuery =
        "curl 'http://127.0.0.1:9009/prometheus/api/v1/query?query=engram_build_info'"
    private static let testedCommands = ["make demo", "make run", "engram", firstQuery]
    private static let omittedCommands = [
        // These need a build.
        "make test", "make package", "make install", "make cluster",
        // This needs a package manager.
        "sudo apt install ./dist/engram_*.deb",
        // These need Docker.
        "docker build -f deploy/Dockerfile -t engram .",
        "docker run -v engram:/var/lib/engram -p 127.0.0.1:9009:9009 engram",
        "docker compose -f deploy/compose.yaml up --build",
        // This needs Kubernetes.
        "helm install engram deploy/helm/engram",
        // The README mentions this command only in the description of a benchmark.
        "kill -9",
    ]

    @Test func `each block and command is tested, or omitted by name`() {
        // The block with the language `text` is the diagram.
        #expect(page.blocks.map(\.language) == ["text", "sh", "sh", "json", "yaml"])
        let lines = page.code(in: "sh").flatMap { $0.split(separator: "\n") }
        // Inline code is a command if it has a program and arguments.
        let inline = page.text.matches(of: /`([^`\n]+)`/).map(\.1).filter {
            $0.contains(/^[\w.]\S*\s/)
        }
        let commands = (lines + inline).flatMap {
            String($0).replacing(/\s+#.*/, with: "").components(separatedBy: " && ")
        }
        let known = Self.testedCommands + Self.omittedCommands
        #expect(Set(commands).symmetricDifference(known) == [])
    }

    @Test func `make demo serves a mesh until it is interrupted`() throws {
        // A debug build needs minutes to generate the default week.
        let demo = try start(recipe(of: "demo") + " --past 30m")
        try waitForSeries("istio_requests_total")
        demo.send(SIGINT)
        #expect(try demo.exitStatus() == 0, "\(folder.tail(of: "log"))")
    }

    @Test func `after make run, the first query prints what the page shows`() throws {
        let engram = try start(recipe(of: "run"))
        defer { engram.killNow() }
        try waitForSeries("engram_build_info")
        let printed = try Command.run(["sh", "-c", withOwnAddress(Self.firstQuery)])
        let shown = withOwnAddress(try #require(page.code(in: "json").first))
        let spaceOrTime = /\s|\d{10}[.\d]*/
        #expect(printed.replacing(spaceOrTime, with: "") == shown.replacing(spaceOrTime, with: ""))
        #expect(FileManager.default.fileExists(atPath: folder.file("data/engram.db")))
    }

    @Test(.enabled(if: PrometheusProcess.isInstalled, "prometheus is not installed"))
    func `engram receives samples from a Prometheus with the configuration of the page`() throws {
        let engram = try start("exec .build/release/engram")
        defer { engram.killNow() }
        let snippet = withOwnAddress(try #require(page.code(in: "yaml").first))
        let job =
            "{job_name: readme, scrape_interval: 1s, static_configs: [{targets: ['\(address)']}]}"
        try folder.write("scrape_configs: [\(job)]\n\(snippet)\n", to: "prometheus.yml")
        let prometheus = try start(
            "exec prometheus --config.file=prometheus.yml --storage.tsdb.path=prometheus --web.listen-address=127.0.0.1:0"
        )
        defer { prometheus.killNow() }
        try waitForSeries("up{job='readme'}")
    }

    /// The last command of a target of the Makefile; the commands before it build the executable.
    private func recipe(of target: String) throws -> String {
        // An outer make must not pass on its flags and variables, such as DATA.
        let commands = try Command.run([
            "env", "-i", "PATH=/usr/bin:/bin", "make", "--dry-run", "--silent", "-C",
            Checkout.file(".").path, target,
        ])
        return String(try #require(commands.split(separator: "\n").last))
    }

    /// Starts a shell command in a folder whose release build is the executable under test.
    private func start(_ command: String) throws -> RunningProgram {
        let setUp = #"cd "$0"; mkdir -p .build/release; ln -sf "$1" .build/release/engram; "#
        return try RunningProgram(
            command: ["sh", "-ec", setUp + command, folder.path, Executable.engram.path],
            environment: ["ENGRAM_HTTP_LISTEN": address, "TMPDIR": folder.path],
            log: folder.file("log")
        )
    }

    private func waitForSeries(_ selector: String) throws {
        let curl = [
            "curl", "--max-time", "30", "--data-urlencode", "query=\(selector)",
            "http://\(address)/prometheus/api/v1/query",
        ]
        try eventually(within: 180, "\(selector); log: \(folder.tail(of: "log"))", every: 0.5) {
            (try? Command.run(curl))?.contains("__name__") == true
        }
    }

    private func withOwnAddress(_ text: String) -> String {
        text.replacing("127.0.0.1:9009", with: address)
    }
}
