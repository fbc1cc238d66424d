internal import ClusterInterface
internal import Foundation
internal import HTTPTypes
package import HashRing
internal import Hummingbird
internal import JSONCoding

/// Shows the ring of ingesters, and removes dead ones.
package struct RingAPI: Sendable {
    /// Removes an ingester from the ring.
    ///
    /// If samples could be missing after the removal, the ingester is removed only if `force` is true.
    ///
    /// - Returns: The reason why samples may be missing after a forced removal; nil if no samples are at risk.
    /// - Throws: ``ForgetRefusal``.
    package typealias Forget = @Sendable (_ instance: String, _ force: Bool) async throws -> String?

    private let members: @Sendable () async -> [ShownMember]
    private let forget: Forget?
    /// Returns the current time in milliseconds since the Unix epoch.
    private let now: @Sendable () -> Int64

    /// - Parameters:
    ///   - members: Returns the members as last read from the store.
    ///   - forget: Removes an ingester from the ring; nil if the ring never changes.
    package init(
        members: @escaping @Sendable () async -> [ShownMember],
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
                200: """
                JSON: `members` lists each ingester's state, zone, addresses, heartbeat age and `ownership` of the \
                ring from 0 to 1. `unstored_age_ms` is the age of the ingester's oldest unflushed sample. If this \
                process cannot connect to the ingester, `unreachable` gives the reason. `shards` lists the \
                ingesters in the format of Cortex
                """
            ]
        ) { _, _ in .json(Self.json(await members(), now: now())) }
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
                .init(
                    "force",
                    "`true` removes the ingester even if queries then lack samples that only it has"
                ),
            ],
            answers: [
                200: "the ingester is removed; the text says whether samples may be missing",
                404: "no such ingester is on the ring",
                409: "the ingester stays on the ring, and the text says why",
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
        return JSONBuffer([
            "members": members.map { $0.json(ownership: ownership[$0.member.instance] ?? 0) },
            "shards": members.map { $0.shard(now: now) },
            "now": date(now).formatted(.iso8601),
        ])
    }

    fileprivate static func date(_ milliseconds: Int64) -> Date {
        Date(timeIntervalSince1970: Double(milliseconds) / 1000)
    }
}

extension ShownMember {
    fileprivate func json(ownership: Double) -> JSON {
        [
            "instance": member.instance,
            "state": state,
            "zone": member.zone,
            "address": member.address,
            "http_address": member.httpAddress,
            "tokens": member.tokens.count,
            "heartbeat_age_ms": max(0, member.heartbeatAge),
            "ownership": JSON.float((ownership * 10_000).rounded() / 10_000),
            "unstored_age_ms": member.unstoredAge.map { max(0, $0) },
            "unreachable": unreachableCause,
        ]
    }

    /// The member as Cortex shows it.
    fileprivate func shard(now: Int64) -> JSON {
        // Use Go's time format: 2026-12-24 06:30:00 +0000 UTC.
        let heartbeat = RingAPI.date(now - max(0, member.heartbeatAge)).formatted(.iso8601)
            .replacing("T", with: " ").replacing("Z", with: " +0000 UTC")
        return [
            "id": member.instance,
            "state": isSilent ? "Unhealthy" : state,
            "address": member.address,
            "timestamp": heartbeat,
            "registered_timestamp": "",
            "zone": member.zone,
            "tokens": member.tokens.map(Int64.init),
        ]
    }
}
