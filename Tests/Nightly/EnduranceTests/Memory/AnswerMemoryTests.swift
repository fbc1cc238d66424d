import Foundation
import MetricsModel
import ProcessSupport
import RemoteWrite
import TestSupport
import Testing

extension EnduranceTests {
    /// The memory use of a process whose responses are far larger than the data that it may hold in memory.
    @Suite(.timeLimit(.minutes(15))) struct AnswerMemoryTests {}
}

extension EnduranceTests.AnswerMemoryTests {
    private static let seriesCount = 4000
    /// 20 KB of labels that all series share, so that responses are large but the series take little memory.
    private static let text = (0..<10).map { ("text_\($0)", String(repeating: "x", count: 2000)) }

    private static func write(to engram: EngramProcess) throws {
        for first in stride(from: 0, to: seriesCount, by: 50) {
            var request = WriteRequestEncoder()
            for number in first..<first + 50 {
                let own = [
                    ("__name__", "long"), ("number", "\(number)"),
                    ("part", number < seriesCount / 10 ? "tenth" : "rest"),
                ]
                request.add(Labels(own + text), timestamp: Moment.now, value: 1)
            }
            let answer = try engram.send(.push(request))
            #expect(answer.status == 204, "\(answer.text)")
        }
    }

    /// Options of curl for a remote read that wants chunks.
    private static func remoteRead(of part: String, body: String) throws -> [String] {
        var message = MessageWriter()
        message.message(1) { query in
            query.varint(1, 0)
            query.varint(2, UInt64(Moment.now + 60_000))
            query.message(3) { matcher in
                matcher.varint(1, 2)
                matcher.bytes(2, "part".utf8)
                matcher.bytes(3, part.utf8)
            }
        }
        message.varint(2, 1)
        try Data(SnappyBlock.compress(message.bytes)).write(to: URL(filePath: body))
        return ["--data-binary", "@\(body)", "-H", "Content-Type: application/x-protobuf"]
    }

    @Test(arguments: ["/api/v1/read", "/federate"])
    func `an answer that is ten times as large needs no more memory`(path: String) throws {
        // A debug build on a busy machine needs minutes for the larger answer.
        let engram = try EngramProcess.measured(["--querier-timeout", "10m"])
        try Self.write(to: engram)
        let folder = try ScratchFolder("answers")
        let peaks = try ["tenth", "tenth|rest"].map { part in
            let isFederation = path == "/federate"
            let target =
                isFederation
                ? HTTPRequest.get(path, [("match[]", "{part=~\"\(part)\"}")]).target : path
            let options =
                isFederation ? [] : try Self.remoteRead(of: part, body: folder.file("request"))
            try engram.resetPeakSize()
            // The client is slower than the server.
            let result = try Command.run(
                ["curl", "-sS", "--max-time", "600", "--limit-rate", "40M", "-o", "/dev/null"]
                    + options + [
                        "-w", "%{http_code} %{size_download}",
                        "http://127.0.0.1:\(engram.port)\(target)",
                    ]
            )
            let count = part == "tenth" ? Self.seriesCount / 10 : Self.seriesCount
            let numbers = result.split(separator: " ").compactMap { Int($0) }
            #expect(numbers[0] == 200)
            #expect(numbers[1] > count * 20_000)
            return try engram.peakSize()
        }
        // The second response is 72 MB larger than the first, but its buffers take at most 6 MB more.
        #expect(peaks[1] - peaks[0] < 16_000_000, "\(peaks)")
    }
}
