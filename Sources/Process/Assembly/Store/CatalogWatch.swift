internal import BackgroundWork
internal import ClusterInterface
internal import Logging
internal import ServiceLifecycle
internal import StorageSchema

/// Checks whether the catalog has lost rows, and records a data loss if it has.
///
/// The check runs periodically, and also as soon as the database starts a new term; see ``TermWatch``.
struct CatalogWatch: Service {
    let store: any RoleStore
    let clock: any ProcessClock
    let logger: Logger

    /// The time between checks, in milliseconds.
    private static let interval: Int64 = 300_000

    func run() async throws {
        var last: (term: String?, uptime: Int64)?
        var reminder = Reminder(every: .seconds(3600), on: clock)
        await PeriodicJob(every: .seconds(2), on: clock).run {
            let term = StoreTerm(of: store).current
            if let last, last.term == term, clock.uptime - last.uptime < Self.interval { return }
            do {
                // The result is ignored, because `LossWatch` reports the recorded losses.
                _ = try await store.checkCatalog(onlyIfDue: true)
            } catch {
                // Log only if the database refused the check, because `StoreWatch` reports a database that does not
                // answer.
                guard let cause = (error as? StoreError)?.refusal else { return }
                if reminder.isDue(while: true) {
                    logger.warning(
                        "cannot check whether the catalog has lost rows",
                        metadata: ["error": "\(cause)"]
                    )
                }
            }
            last = (term, clock.uptime)
        }
    }
}
