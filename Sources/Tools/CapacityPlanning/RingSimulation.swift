internal import HashRing

/// Builds a ring in memory and measures it; ingesters join one after the other, as in a real cluster.
package struct RingSimulation: Sendable {
    /// The measurements.
    package struct Report: Sendable, Equatable {
        /// Seconds to choose the tokens of the last member.
        package var secondsToJoin: Double
        /// Seconds to build the lookup table of the ring.
        package var secondsToBuild: Double
        /// Nanoseconds to find the replicas of a series.
        package var nanosecondsToLookUp: Double
        /// The smallest and the largest number of series copies on one ingester, each divided by the average of all
        /// ingesters.
        package var copies: ClosedRange<Double>
        /// The smallest and the largest part of the hash space that one ingester owns, each divided by the average of
        /// all ingesters.
        package var ownership: ClosedRange<Double>
        /// Share of all copies that move when an ingester joins; 1 / (members + 1) is ideal.
        package var movedByJoin: Double
        /// Share of all copies that move when an ingester leaves; 1 / members is ideal.
        package var movedByLeave: Double
        /// Share of all copies that move while a whole zone is unhealthy; 0 without zones.
        package var movedByZone: Double
    }

    package var ingesters: Int
    package var zones: Int
    package var replicationFactor: Int
    package var tokens: Int
    package var series: Int

    /// - Parameter series: Number of random series for measuring lookups and moves.
    package init(
        ingesters: Int,
        zones: Int = 3,
        replicationFactor: Int = 3,
        tokens: Int = TokenChoice.defaultCount,
        series: Int = 1_000_000
    ) {
        precondition(ingesters > 0 && zones > 0 && series > 0)
        self.ingesters = ingesters
        self.zones = zones
        self.replicationFactor = replicationFactor
        self.tokens = tokens
        self.series = series
    }

    /// - Parameter progress: Called with the number of members after each join.
    package func run(
        using generator: inout some RandomNumberGenerator,
        progress: (Int) -> Void = { _ in }
    ) -> Report {
        var members: [RingMember] = []
        members.reserveCapacity(ingesters)
        while members.count < ingesters {
            members.append(newcomer(to: members, using: &generator))
            progress(members.count)
        }
        let clock = ContinuousClock()
        var extra: RingMember?
        let join = clock.measure { extra = newcomer(to: members, using: &generator) }
        var ring = HashRing(members: [], isHealthy: { _ in true })
        let build = clock.measure { ring = HashRing(members: members) { _ in true } }

        let seriesTokens = (0..<series).map { _ in UInt32.random(in: 0 ... .max, using: &generator)
        }
        var found = 0
        // The lookups run twice: once to warm the caches, and once to measure.
        func lookUpAll() {
            for seriesToken in seriesTokens {
                found &+=
                    ring.replicas(for: seriesToken, replicationFactor: replicationFactor).count
            }
        }
        lookUpAll()
        let lookup = clock.measure(lookUpAll)
        precondition(found > 0)
        let copies = copies(on: ring)
        let ownership = ring.ownership.map { $0 * Double(members.count) }
        let grown = HashRing(members: members + (extra.map { [$0] } ?? [])) { _ in true }
        let shrunk = HashRing(members: Array(members.dropLast())) { _ in true }
        let zone = zones > 1 ? members[0].zone : nil
        let without = HashRing(members: members) { $0.zone != zone || $0.zone.isEmpty }
        return Report(
            secondsToJoin: join / .seconds(1),
            secondsToBuild: build / .seconds(1),
            nanosecondsToLookUp: lookup / .nanoseconds(1) / Double(seriesTokens.count),
            copies: Self.range(copies),
            ownership: Self.range(ownership),
            movedByJoin: moved(from: ring, to: grown, seriesTokens),
            movedByLeave: moved(from: ring, to: shrunk, seriesTokens),
            movedByZone: moved(from: ring, to: without, seriesTokens)
        )
    }

    /// Each member's share of all series copies, divided by the average share.
    ///
    /// The shares are computed exactly from the token ranges.
    private func copies(on ring: HashRing) -> [Double] {
        let tokens = ring.members.flatMap(\.tokens).sorted()
        var sizes = [Double](repeating: 0, count: ring.members.count)
        var all = 0.0
        for (index, token) in tokens.enumerated() {
            let previous = tokens[index == 0 ? tokens.count - 1 : index - 1]
            let size = Double(token &- previous)
            for member in ring.replicas(for: token, replicationFactor: replicationFactor) {
                sizes[member] += size
                all += size
            }
        }
        return sizes.map { $0 * Double(sizes.count) / all }
    }

    private func newcomer(
        to members: [RingMember],
        using generator: inout some RandomNumberGenerator
    ) -> RingMember {
        let zone = zones > 1 ? "zone-\(members.count % zones)" : ""
        return RingMember(
            instance: "ingester-\(members.count)",
            address: "ingester-\(members.count):9021",
            zone: zone,
            state: .active,
            tokens: TokenChoice.tokens(
                joining: zone,
                members: members,
                count: tokens,
                using: &generator
            )
        )
    }

    /// The fraction of series copies that `new` places on a different ingester than `old` does.
    private func moved(from old: HashRing, to new: HashRing, _ seriesTokens: [UInt32]) -> Double {
        var (all, moved) = (0, 0)
        for seriesToken in seriesTokens {
            let before = old.replicas(for: seriesToken, replicationFactor: replicationFactor)
            let after = new.replicas(for: seriesToken, replicationFactor: replicationFactor)
            all += before.count
            for member in after
            where !before.contains(where: {
                old.members[$0].instance == new.members[member].instance
            }) {
                moved += 1
            }
        }
        return Double(moved) / Double(max(1, all))
    }

    private static func range(_ values: [Double]) -> ClosedRange<Double> {
        (values.min() ?? 0)...(values.max() ?? 0)
    }
}
