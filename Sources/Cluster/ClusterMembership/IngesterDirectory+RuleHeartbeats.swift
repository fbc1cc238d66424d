package import ClusterInterface

extension IngesterDirectory {
    /// Sends the heartbeat of a process that evaluates rules to a few ingesters, and returns all heartbeats that these
    /// ingesters hold.
    ///
    /// All processes choose the same ingesters: the first two by name in each of the first five failure domains.
    package func ruleHeartbeats(adding own: String, clock: any ProcessClock) async -> [String] {
        let members = Dictionary(
            grouping: readers().members.sorted { $0.instance < $1.instance },
            by: \.domain
        )
        .values.sorted { $0[0].instance < $1[0].instance }.prefix(5).flatMap { $0.prefix(2) }
        return await withTaskGroup(of: [String]?.self) { group in
            for member in members {
                group.addTask { (try? await member.client.ruleHeartbeats(adding: own)) ?? [] }
            }
            group.addTask {
                try? await clock.sleep(.seconds(1))
                return nil
            }
            var answers: [[String]] = []
            while answers.count < members.count, case let answer?? = await group.next() {
                answers.append(answer)
            }
            group.cancelAll()
            return answers.flatMap(\.self)
        }
    }
}
