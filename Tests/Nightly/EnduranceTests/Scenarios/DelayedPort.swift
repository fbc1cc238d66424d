import ProcessSupport
import TestSupport

/// A port on another host that forwards connections to a server there, and adds latency in both directions.
final class DelayedPort {
    let port: Int
    private let folder: ScratchFolder
    private let program: RunningProgram

    private static let script = """
        import asyncio, sys
        host, port, server, delay = sys.argv[1], int(sys.argv[2]), int(sys.argv[3]), float(sys.argv[4])

        async def carry(reader, writer):
            later = asyncio.get_running_loop().call_later
            while data := await reader.read(65536):
                later(delay, writer.write, data)
            later(delay, writer.close)

        async def accept(reader, writer):
            inner, outer = await asyncio.open_connection(host, server)
            await asyncio.gather(carry(reader, outer), carry(inner, writer), return_exceptions=True)

        async def main():
            await (await asyncio.start_server(accept, host, port)).serve_forever()

        asyncio.run(main())
        """

    /// - Parameter seconds: How long each byte is on its way.
    init(of server: Int, on host: IsolatedHost, seconds: Double) throws {
        let port = server == 40_000 ? 40_001 : 40_000
        let folder = try ScratchFolder("line")
        self.port = port
        self.folder = folder
        program = try RunningProgram(
            command: host.prefix + [
                "python3", "-c", Self.script, host.address, "\(port)", "\(server)", "\(seconds)",
            ],
            log: folder.file("log")
        )
    }
}
