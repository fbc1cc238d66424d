internal import ClusterInterface
internal import JSONCoding
package import MetricsModel
internal import RemoteWrite
internal import YAMLCoding

/// A server that answers remote read: Engram, Prometheus, Cortex, Mimir or the like.
package struct ReadServer {
    /// Waits for the given time before the next attempt; it receives the failure of the last attempt.
    package typealias Pause = (Duration, ReadFailure) async throws -> Void

    private let transport: any ReadTransport
    private let pause: Pause
    /// The path before `/api/v1`.
    private var prefix = ""
    private(set) var forms: [ReadRequest.Form] = [.streamedChunks, .samples]
    package private(set) var isEngram = false
    /// The labels that Prometheus adds to each series in a remote read response, unless the series already has them.
    package private(set) var externalLabels = Labels.empty

    /// The maximum number of attempts after transient failures; the pauses between them add up to a minute.
    static let maximumTries = 7
    /// The maximum number of seconds between two tries.
    private static let maximumPause = 60
    /// The maximum size in bytes of a JSON response.
    private static let maximumJSONSize = 32 << 20

    /// Detects the server's remote read path, whether it is Engram, and its external labels.
    ///
    /// - Parameter path: The path of the server's URL: the remote read path, or a prefix of it.
    /// - Throws: ``ReadFailure``, or the error of the transport if the server cannot be reached.
    package init(
        _ transport: any ReadTransport,
        path: String,
        pause: @escaping Pause
    ) async throws {
        self.transport = transport
        self.pause = pause
        try await findPrefix(path)
        let build = try await optional("status/buildinfo")
        isEngram = build?["data"]?["application"]?.string == "Engram"
        guard !isEngram, let text = try await optional("status/config")?["data"]?["yaml"]?.string
        else { return }
        let labels = (try? YAMLReader.document(in: text))?["global"]?["external_labels"]?.mapping
        externalLabels = Labels((labels ?? []).map { ($0.name, $0.value.text ?? "") })
    }

    /// The base URL of the server's API, without credentials.
    package var url: String { transport.origin + prefix }

    /// Sends a request once.
    ///
    /// - Parameter name: The path after `/api/v1/`.
    /// - Returns: A response with status 200.
    func send(_ name: String, body: [UInt8]? = nil) async throws -> ServerReply {
        let reply: ServerReply
        do {
            reply = try await transport.send("\(prefix)/api/v1/\(name)", body: body)
        } catch {
            try Task.checkCancellation()
            throw ReadFailure(.transient, "\(error)")
        }
        guard reply.status == 200 else { throw await ReadFailure(reply) }
        return reply
    }

    /// Gets a JSON response, and retries after transient failures.
    func json(_ name: String, _ parameters: [(String, String)] = []) async throws -> JSON {
        let query = parameters.map { "\(Self.escaped($0))=\(Self.escaped($1))" }
        return try await retrying {
            let reply = try await send(
                name + (query.isEmpty ? "" : "?") + query.joined(separator: "&")
            )
            let body = try await reply.body(limit: Self.maximumJSONSize)
            guard let json = try? JSONReader.read(body), json["status"]?.string == "success" else {
                throw ReadFailure(.final, "the answer of \(name) is not that of the query API")
            }
            return json
        }
    }

    /// Runs the body, and retries after transient failures.
    func retrying<Value>(_ body: () async throws -> Value) async throws -> Value {
        for attempt in 1... {
            do {
                return try await body()
            } catch var failure as ReadFailure where failure.kind == .transient {
                guard attempt < Self.maximumTries else {
                    failure.kind = .final
                    failure.description += " (tried \(attempt) times)"
                    throw failure
                }
                let backoff = Backoff(first: .seconds(1), longest: .seconds(Self.maximumPause))
                let requested = Duration.seconds(failure.retryAfter ?? 0)
                try await pause(backoff.wait(afterFailures: attempt, atLeast: requested), failure)
            }
        }
        preconditionFailure("the loop ends only by returning")
    }

    /// Gets the JSON response of an endpoint that some servers do not have; nil if it is unavailable.
    private func optional(_ name: String) async throws -> JSON? {
        do {
            return try await json(name)
        } catch let failure as ReadFailure
            where failure.status.map({ $0 < 500 || $0 == 501 }) ?? true
        {
            return nil
        }
    }

    /// Finds the API prefix by sending each candidate path a remote read request for a series that does not exist.
    private mutating func findPrefix(_ path: String) async throws {
        let base = path.replacing(#/(/api/v1(/read)?)?/*$/#, with: "", maxReplacements: 1)
        let probe = ReadRequest.compressed(
            [LabelMatcher(name: Labels.metricName, equals: "engram_remote_read_probe")],
            in: TimeRange(start: 0, end: 1),
            accepting: forms
        )
        var first: String?
        for candidate in [base, base + "/prometheus", base + "/api/prom"] {
            let reply = try await transport.send("\(candidate)/api/v1/read", body: probe)
            if reply.status == 200, try await Self.isRemoteRead(reply) {
                prefix = candidate
                // Do not use streamed responses if only closing the connection marks the end of the body. A stream that
                // was cut between two series would then look complete.
                if reply.isStream, !reply.hasMarkedEnd { forms = [.samples] }
                return
            }
            guard reply.status != 200 else { continue }
            var failure = await ReadFailure(reply)
            first = first ?? failure.description
            guard [401, 403, 422, 429].contains(reply.status) || reply.status >= 500 else {
                continue
            }
            failure.description = "\(transport.origin): \(failure)"
            throw failure
        }
        let hint =
            base.hasSuffix("/metrics")
            ? "to store a page of metrics, POST its text to /api/v1/import/prometheus"
            : "for a cluster name a querier, for Thanos import the blocks, for VictoriaMetrics the response of /api/v1/export"
        throw ReadFailure(
            .final,
            "\(transport.origin)\(base) does not answer remote read (\(first ?? "it sends something else")); "
                + hint
        )
    }

    private static func isRemoteRead(_ reply: ServerReply) async throws -> Bool {
        guard let body = try? await reply.body(limit: 1 << 20) else { return false }
        return reply.isStream
            || (try? RemoteReadMessages.read(samples: body, limit: 1 << 20) { _ in }) != nil
    }

    /// Percent-encodes everything except letters, digits and `-._`.
    static func escaped(_ text: String) -> String {
        text.utf8.map { byte in
            let character = Character(Unicode.Scalar(byte))
            let isPlain =
                byte < 0x80
                && (character.isLetter || character.isNumber || "-._".contains(character))
            return isPlain
                ? String(character) : "%" + String(0x100 + Int(byte), radix: 16).dropFirst()
        }.joined()
    }

    /// The request parameters `start` and `end` for a time range, which must not be empty.
    static func parameters(_ range: TimeRange) -> [(String, String)] {
        [("start", seconds(range.start)), ("end", seconds(range.end - 1))]
    }

    private static func seconds(_ milliseconds: Int64) -> String {
        let size = milliseconds.magnitude
        return (milliseconds < 0 ? "-" : "") + "\(size / 1000)."
            + String(1000 + size % 1000).dropFirst()
    }
}

extension JSON {
    /// The elements of an array; none for other values.
    var elements: [JSON] { if case .array(let elements) = self { elements } else { [] } }

    /// The members of a JSON object with string values, as labels.
    var labels: Labels { Labels(members.map { ($0.name, $0.value.string ?? "") }) }
}
