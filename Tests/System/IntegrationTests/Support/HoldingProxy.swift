import Foundation
import ProcessSupport
import TestSupport

/// An HTTP proxy on loopback that can hold one request, so that a test can kill its sender at that step.
final class HoldingProxy {
    enum Moment: String, CaseIterable {
        /// The server never sees the request.
        case before
        /// The server handles the request, and the proxy holds the response.
        case after
    }

    let endpoint: String
    private let folder: ScratchFolder
    private let program: RunningProgram

    private static let script = """
        import http.client, http.server, pathlib, sys, threading
        port, server, folder = int(sys.argv[1]), int(sys.argv[2]), pathlib.Path(sys.argv[3])
        lock = threading.Lock()

        def moment() -> str:
            with lock:
                left, when = (folder / "plan").read_text().split()
                (folder / "plan").write_text(f"{int(left) - 1} {when}")
                return when if left == "1" else ""

        class Handler(http.server.BaseHTTPRequestHandler):
            def hold(self) -> None:
                (folder / "held").touch()
                self.rfile.read()

            def forward(self) -> None:
                body = self.rfile.read(int(self.headers.get("content-length", 0)))
                when = moment()
                if when == "before":
                    return self.hold()
                connection = http.client.HTTPConnection("127.0.0.1", server)
                connection.request(self.command, self.path, body or None, dict(self.headers))
                response = connection.getresponse()
                answer = response.read()
                if when == "after":
                    return self.hold()
                self.send_response_only(response.status)
                for name, value in response.getheaders():
                    if name.lower() not in ("connection", "content-length", "transfer-encoding"):
                        self.send_header(name, value)
                self.send_header("content-length", str(len(answer)))
                self.end_headers()
                self.wfile.write(answer)

            do_GET = do_PUT = do_DELETE = forward

        listener = http.server.ThreadingHTTPServer(("127.0.0.1", port), Handler)
        (folder / "ready").touch()
        listener.serve_forever()
        """

    init(of server: Int) throws {
        let (port, folder) = (try LoopbackPort.free(), try ScratchFolder("proxy"))
        endpoint = "http://127.0.0.1:\(port)"
        self.folder = folder
        try folder.write("0 none", to: "plan")
        program = try RunningProgram(
            command: ["python3", "-c", Self.script, "\(port)", "\(server)", folder.path],
            log: folder.file("log")
        )
        try eventually(within: 60, "proxy: \(folder.tail(of: "log"))") {
            FileManager.default.fileExists(atPath: folder.file("ready"))
        }
    }

    /// - Parameter number: Which request to hold; 1 is the next one.
    func hold(request number: Int, _ moment: Moment) throws {
        try? FileManager.default.removeItem(atPath: folder.file("held"))
        try folder.write("\(number) \(moment)", to: "plan")
    }

    var isHolding: Bool { FileManager.default.fileExists(atPath: folder.file("held")) }
}
