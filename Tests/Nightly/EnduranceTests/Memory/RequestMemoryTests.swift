import MetricsModel
import ProcessSupport
import RemoteWrite
import TestSupport
import Testing

extension EnduranceTests {
    /// The memory of a process that refuses write requests.
    @Suite(.timeLimit(.minutes(10))) struct RequestMemoryTests {}
}

extension EnduranceTests.RequestMemoryTests {
    @Test func `malformed bodies cost no memory`() throws {
        let engram = try EngramProcess.measured()
        try #require(try engram.send(goodWrite).status == 204)
        let before = try engram.peakSize()
        for write in MalformedWrite.all {
            for _ in 0..<3 { #expect(try engram.send(.push(write.body)).status == write.status) }
        }
        #expect(try engram.peakSize() - before < 96 << 20)
    }

    @Test func `bodies above the limit cost no memory`() throws {
        let engram = try EngramProcess.measured(OversizedWrite.flags)
        for write in OversizedWrite.allCases { #expect(try write.send(to: engram).status == 413) }
        #expect(try engram.peakSize() < 512 << 20)
    }

    @Test
    func `bodies that never end do not fill the memory`() throws {
        let engram = try EngramProcess.measured()
        let before = try engram.peakSize()
        let port = engram.port
        let stop = StopFlag()
        // 32 times 24 MiB.
        let writers = (0..<32).map { _ in
            Background {
                let connection = try HTTPConnection(port: port, timeout: 5)
                var request = HTTPRequest.push([UInt8](repeating: 7, count: 24 << 20))
                request.claimedLength = String(25 << 20)
                // The server may refuse the body before it has received everything.
                try? connection.write(request.bytes)
                try eventually(within: 120, "end") { stop.isSet }
            }
        }
        sleepSeconds(4)
        let peak = try engram.peakSize()
        stop.set()
        for writer in writers { try writer.join() }

        #expect(peak - before < 400 << 20, "grew by \((peak - before) >> 20) MiB")
        try eventually(within: 60, "a write afterwards") {
            try engram.send(goodWrite).status == 204
        }
    }

    private var goodWrite: HTTPRequest {
        var body = WriteRequestEncoder()
        body.add(["__name__": "good"], timestamp: Moment.now, value: 1)
        return .push(body)
    }
}
