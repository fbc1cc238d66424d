internal import ClusterInterface
internal import Foundation
internal import HTTPTypes
public import HashRing
internal import Hummingbird

/// Shows the ring of ingesters, and removes dead ones.
public struct RingAPI: Sendable {
    /// Removes an ingester from the ring: its name, and whether samples may be missing then.
    ///
    /// Returns why samples may be missing now, and throws ``ForgetRefusal``.
    public typealias Forget = @Sendable (_ instance: String, _ force: Bool) async throws -> String?

    private let members: @Sendable () -> [ShownMember]
    private let forget: Forget?
    /// Milliseconds since the Unix epoch.
    private let now: @Sendable () -> Int64

    /// - Parameters:
    ///   - members: Returns the members as last read from the store.
    ///   - forget: nil if the ring never changes.
    public init(
        members: @escaping @Sendable () -> [ShownMember],
        forget: Forget?,
        now: @escaping @Sendable () -> Int64
    ) {
        self.members = members
        self.forget = forget
        self.now = now
    }

    private static let paths = ["/ingester/ring", "/ring"]

    var routes: [Route] {
        let shown = Route(
            [.get],
            Self.paths,
            for: .operators,
            "Shows the ring of ingesters as this process sees it.",
            answers: [
                200:
                    "JSON: `members` with state, zone, addresses, age of the heartbeat, `ownership` from 0 to 1, `unstored_age_ms` of the oldest sample in no block, and `unreachable` with the reason if this process has no connection; `shards` is the same as in Cortex"
            ]
        ) { _, _ in .json(Self.json(members(), now: now())) }
        return [shown] + (forget.map { [Self.forgetting($0, now: now)] } ?? [])
    }

    private static func forgetting(
        _ forget: @escaping Forget,
        now: @escaping @Sendable () -> Int64
    ) -> Route {
        Route(
            [.post],
            paths,
            for: .operators,
            "Removes a dead ingester from the ring.",
            parameters: [
                .init("forget", "the name of the ingester", example: "ingester-b"),
                .init("force", "`true` removes it even if samples are missing until it comes back"),
            ],
            answers: [
                200: "it is removed; the text says whether samples may be missing",
                404: "no such ingester is on the ring",
                409: "it stays on the ring, and the text says why",
            ]
        ) { request, context in
            let parameters = try await QueryParameterReader(request, context, now: now())
            guard let instance = parameters.text("forget") else {
                throw APIError.badParameter("forget", "name the ingester to remove")
            }
            do {
                let missing = try await forget(instance, try parameters.flag("force"))
                let note = missing.map { ", although \($0)" } ?? ""
                return .text("\(instance) was removed from the ring\(note)\n")
            } catch let refusal as ForgetRefusal {
                let status: HTTPResponse.Status =
                    if case .unknown = refusal { .notFound } else { .conflict }
                return .text("\(refusal)\n", status: status)
            }
        }
    }

    private static func json(_ members: [ShownMember], now: Int64) -> JSONBuffer {
        let ring = HashRing(members: members.map(\.member)) { _ in true }
        let shares = zip(ring.members.map(\.instance), ring.ownership)
        let ownership = Dictionary(shares) { first, _ in first }
        var json = JSONBuffer()
        json.raw("{\"members\":")
        json.list(members) { json, shown in
            let member = shown.member
            json.raw("{\"instance\":")
            json.string(member.instance)
            json.raw(",\"state\":")
            json.string(shown.state)
            json.raw(",\"zone\":")
            json.string(member.zone)
            json.raw(",\"address\":")
            json.string(member.address)
            json.raw(",\"http_address\":")
            json.string(member.httpAddress)
            json.raw(",\"tokens\":")
            json.integer(UInt64(member.tokens.count))
            json.raw(",\"heartbeat_age_ms\":")
            json.integer(UInt64(max(0, member.heartbeatAge)))
            json.raw(",\"ownership\":")
            json.number(((ownership[member.instance] ?? 0) * 10_000).rounded() / 10_000)
            if let age = member.unstoredAge {
                json.raw(",\"unstored_age_ms\":")
                json.integer(UInt64(max(0, age)))
            }
            if let cause = shown.unreachableCause {
                json.raw(",\"unreachable\":")
                json.string(cause)
            }
            json.raw("}")
        }
        json.raw(",\"shards\":")
        json.list(members) { $0.shard($1, now: now) }
        json.raw(",\"now\":")
        json.string(date(now).formatted(.iso8601))
        json.raw("}")
        return json
    }

    fileprivate static func date(_ milliseconds: Int64) -> Date {
        Date(timeIntervalSince1970: Double(milliseconds) / 1000)
    }
}

extension JSONBuffer {
    /// One member as Cortex shows it.
    fileprivate mutating func shard(_ shown: ShownMember, now: Int64) {
        let member = shown.member
        raw("{\"id\":")
        string(member.instance)
        raw(",\"state\":")
        string(shown.isSilent ? "Unhealthy" : shown.state)
        raw(",\"address\":")
        string(member.address)
        raw(",\"timestamp\":")
        let heartbeat = RingAPI.date(now - max(0, member.heartbeatAge))
        // As Go writes times: 2026-12-24 06:30:00 +0000 UTC.
        string(
            heartbeat.formatted(.iso8601).replacing("T", with: " ")
                .replacing("Z", with: " +0000 UTC")
        )
        raw(",\"registered_timestamp\":\"\",\"zone\":")
        string(member.zone)
        raw(",\"tokens\":")
        list(member.tokens) { $0.integer(UInt64($1)) }
        raw("}")
    }
}
