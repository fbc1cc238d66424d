/// Limits how many suites run at once, with a lower limit for suites that start clusters.
actor SuiteQueue {
    private var freeSlots = 4
    private var freeClusterSlots = 2
    private var waiting: [(startsClusters: Bool, turn: CheckedContinuation<Void, Never>)] = []

    func run(startsClusters: Bool, _ suite: @Sendable () async throws -> Void) async throws {
        await withCheckedContinuation { turn in
            // Suites with clusters take longest, so they must not be left for the end.
            waiting.insert((startsClusters, turn), at: startsClusters ? 0 : waiting.count)
            admit()
        }
        defer {
            freeSlots += 1
            if startsClusters { freeClusterSlots += 1 }
            admit()
        }
        try await suite()
    }

    private func admit() {
        while freeSlots > 0,
            let index = waiting.firstIndex(where: { !$0.startsClusters || freeClusterSlots > 0 })
        {
            let next = waiting.remove(at: index)
            freeSlots -= 1
            if next.startsClusters { freeClusterSlots -= 1 }
            next.turn.resume()
        }
    }
}
