internal import ClusterInterface
internal import MetricsModel

extension Fetcher {
    /// The timestamp of the newest sample that clients have sent to any ingester; nil if it is not known.
    ///
    /// A write that fails still reaches the ingesters that are up, so their newest sample does not prove that all series
    /// are complete up to its time. The result is therefore nil if too many ingesters for a write quorum were down at
    /// that time and have received nothing since.
    func newestSent(by tenant: TenantID) async throws -> Int64? {
        let readers = directory.readers(of: tenant)
        let answers = try await ask(readers, within: nil) { member, client in
            let sent = try await client.sentSamples(of: tenant)
            return (member: member, sent: sent)
        }.answer
        guard let newest = answers.compactMap(\.sent.newestTime).max() else { return nil }
        var progress = ReadProgress(readers)
        for (member, sent) in answers {
            progress.record(member, hasAnswered: !sent.wasDown(at: newest))
        }
        for member in progress.outstanding { progress.record(member, hasAnswered: false) }
        return progress.verdict == .incomplete ? nil : newest
    }
}
