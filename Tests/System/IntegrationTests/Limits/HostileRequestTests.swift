import MetricsModel
import ProcessSupport
import RemoteWrite
import TestSupport
import Testing

extension IntegrationTests {
    @Suite struct HostileRequestTests {}
}

extension IntegrationTests.HostileRequestTests {
    @Test func `malformed bodies are refused, and store nothing`() throws {
        let engram = try SharedServers.engram()
        try #require(try engram.send(.push(request(series: "good", count: 3))).status == 204)
        for write in MalformedWrite.all {
            let answer = try engram.send(.push(write.body))
            #expect(answer.status == write.status && !answer.text.isEmpty, "\(answer.text)")
        }
        let names = try engram.queries().instant("count by (__name__) ({__name__!=\"\"})", at: now)
        #expect(names.map(\.metric) == [["__name__": "good"]])
    }

    @Test func `a body above the limit is answered 413, also if it only declares its size`() throws
    {
        let engram = try EngramProcess.single(OversizedWrite.flags)
        for write in OversizedWrite.allCases {
            #expect(try write.send(to: engram).status == 413, "\(write)")
        }
        var negative = HTTPRequest.push([1, 2, 3])
        negative.claimedLength = "-5"
        #expect(try engram.send(negative).status == 400)
        #expect(try engram.send(.push(request(series: "good", count: 1))).status == 204)
    }

    @Test(arguments: [
        ("Content-Type", "application/json", 415),
        ("Content-Type", "application/x-protobuf;proto=example.Unknown", 415),
        ("Content-Encoding", "gzip", 415),
        ("Content-Encoding", "zstd", 415),
        ("Content-Type", nil, 204),
        ("Content-Encoding", nil, 204),
        ("Content-Type", "Application/X-Protobuf; proto=prometheus.WriteRequest", 204),
    ])
    func `the headers decide how the content is read`(
        name: String,
        value: String?,
        status: Int
    ) throws {
        let engram = try SharedServers.engram()
        let answer = try engram.send(
            HTTPRequest.push(request(series: "good", count: 1)).with(name, value)
        )
        #expect(answer.status == status, "\(answer.text)")
        if status == 415 { #expect(!answer.text.isEmpty) }
    }

    @Test func `a body with broken chunks is answered 400, as it would break again`() throws {
        let engram = try SharedServers.engram()
        let connection = try HTTPConnection(port: engram.port)
        let head =
            "POST /api/v1/push HTTP/1.1\r\nHost: a\r\nX-Scope-OrgID: \(engram.tenant)\r\nTransfer-Encoding: chunked\r\n\r\n"
        try connection.write(Array((head + "no size\r\n").utf8))
        let answer = try connection.readAnswer()
        #expect(answer.status == 400)
        #expect(answer.text.hasPrefix("the body cannot be read: "), "\(answer.text)")
    }

    @Test func `the valid part of a request is stored, and the counts are exact`() throws {
        let engram = try EngramProcess.single()
        let time = now - 60_000
        var body = WriteRequestEncoder()
        body.add(labels("first"), timestamp: time, value: 1)
        body.add(Labels([("no_name", "x")]), timestamp: time, value: 2)
        body.add(labels("second"), (0..<3).map { Sample(timestamp: time + $0 * 1000, value: 3) })
        let tooLong = String(repeating: "v", count: 3000)
        body.add(Labels([("__name__", "long"), ("l", tooLong)]), timestamp: time, value: 4)
        body.add(labels("future"), timestamp: now + 3_600_000, value: 5)
        body.add(labels("third"), timestamp: time, value: 6)

        let answer = try engram.send(.push(body))

        #expect(answer.status == 400)
        #expect(answer.samplesWritten == 5)
        #expect(answer.text.contains("missing_metric_name"), "\(answer.text)")
        let stored = try engram.queries().samples("{__name__=~\".+\"}", time...now)
        #expect(
            stored.map { "\($0.metric["__name__"] ?? "") \($0.values?.count ?? 0)" }
                == ["first 1", "second 3", "third 1"]
        )
        for reason in ["missing_metric_name", "label_value_too_long", "too_far_in_future"] {
            let count = try engram.metric(
                "engram_distributor_samples_discarded_total",
                where: "reason=\"\(reason)\""
            )
            #expect(count == 1, "\(reason)")
        }
    }

    @Test func `a sample sent again succeeds, another value for its time is refused`() throws {
        let engram = try EngramProcess.single()
        let time = now - 60_000
        for flushed in [false, true] {
            let first = HTTPRequest.push(sample("m", time, 1))
            for _ in 0..<3 {
                let answer = try engram.send(first)
                #expect(answer.status == 204, "flushed: \(flushed): \(answer.text)")
            }
            let second = try engram.send(.push(sample("m", time, 2)))
            #expect(second.status == 400, "flushed: \(flushed)")
            #expect(second.samplesWritten == 0)
            #expect(second.text.contains("new-value-for-timestamp"), "\(second.text)")
            let stored = try engram.queries().samples("m", time - 1000...time + 1000)
            #expect(stored.first?.values == [.init(timestamp: time, text: "1")])
            try engram.flush()
        }
    }

    @Test func `a sample too far in the future is refused by name`() throws {
        let engram = try SharedServers.engram()
        let answer = try engram.send(.push(sample("m", now + 660_000, 1)))
        #expect(answer.status == 400)
        #expect(answer.samplesWritten == 0)
        #expect(answer.text.contains("too_far_in_future"), "\(answer.text)")
        #expect(try engram.send(.push(sample("m", now + 500_000, 1))).status == 204)
    }

    private var now: Int64 { Moment.now }

    private func labels(_ name: String) -> Labels { Labels([("__name__", name)]) }

    private func sample(_ name: String, _ time: Int64, _ value: Double) -> WriteRequestEncoder {
        var body = WriteRequestEncoder()
        body.add(labels(name), timestamp: time, value: value)
        return body
    }

    private func request(series name: String, count: Int) -> WriteRequestEncoder {
        var body = WriteRequestEncoder()
        for number in 0..<count {
            let labels = Labels([("__name__", name), ("number", String(number))])
            body.add(labels, timestamp: Moment.now, value: Double(number))
        }
        return body
    }
}
