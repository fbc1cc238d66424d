internal import ClusterInterface
internal import MetricsModel
internal import Ruling

/// Checks rule evaluations and alert notifications against the times at which each alert's condition was true.
///
/// Times are milliseconds since the Unix epoch.
///
/// Sendable because only the thread of the simulation uses it; see ``Simulator``.
final class AlertModel: @unchecked Sendable {
    /// The identity of an alert, which stays the same each time it fires.
    private struct Subject: Hashable, CustomStringConvertible {
        var tenant: TenantID
        var name: String
        var instance: String

        var description: String { "\(name) of \(tenant), instance \(instance)" }
    }

    /// A notification that an alert has started firing or is resolved.
    private struct News: Hashable {
        var subject: Subject
        var startsAt: Int64
        var isResolved: Bool
    }

    private typealias Act = (process: SimulatedProcess, time: Int64)

    /// The longest time until a rule sees a change of `load`.
    ///
    /// The sample has to arrive first. The alert `Recorded` also has to wait for the recording rule that it reads.
    private static let delay = SampleSender.longestLag + RuleWorkload.interval
    /// The longest time from a condition becoming true until its alert fires.
    private static let firingTime = delay + RuleWorkload.interval + RuleWorkload.pendingTime

    private unowned let rules: SimulatedRules
    private var evaluations: [TenantID: [Int64: Act]] = [:]
    private var handovers: [Act] = []
    /// When the webhook last received each notification, and from which process.
    private var told: [News: Act] = [:]
    /// When each receiver was first notified, by alert and by the alert's start time.
    private var heard: [SimulatedReceivers.Route: [Subject: [Int64: Int64]]] = [:]
    /// The alerts that are firing in Alertmanager, which identifies an alert only by its labels.
    private var active: [TextMap: (subject: Subject, alert: AlertNotification)] = [:]

    private var now: Int64 { rules.simulator.wallClock }
    private var history: FaultHistory { rules.history }

    init(_ rules: SimulatedRules) { self.rules = rules }

    // MARK: Evaluations

    /// Checks that no second process repeats an evaluation, unless a fault explains it.
    func evaluated(of tenant: TenantID, at slot: Int64, by process: SimulatedProcess) {
        rules.cluster.figures[.evaluation] += 1
        guard
            let first = evaluations[tenant, default: [:]].updateValue((process, now), forKey: slot),
            first.process !== process, !isExcused(first, repeatedBy: process)
        else { return }
        fail(
            "\(first.process.name) and \(process.name) have both evaluated \(history.text(slot)) of \(tenant)"
        )
    }

    func check(stored row: RuleStateRow, after former: RuleStateRow?) {
        let name = "\(row.key.name) of \(row.key.tenant)"
        if row.evaluatedAt < former?.evaluatedAt ?? .min { fail("the state of \(name) goes back") }
        // A querier that is cut off may have written the same results already.
        if row.document.contains("duplicate sample"),
            !history.had(.queriers, in: now - 60_000...now)
        {
            fail("a rule in \(name) fails because it is repeated")
        }
    }

    func noteHandover(by process: SimulatedProcess) { handovers.append((process, now)) }

    private func isExcused(_ first: Act, repeatedBy process: SimulatedProcess) -> Bool {
        history.mayHaveLost(first.process, workOf: first.time)
            || history.wasDisturbed(process, in: now - 20_000...now)
            || isBesideCutQuerier(first)
    }

    /// Whether a querier that was cut off may still have been evaluating the group.
    ///
    /// Such a querier learns that its groups have moved only when it reaches the database again.
    private func isBesideCutQuerier(_ first: Act) -> Bool {
        history.had(.database, in: first.time - 10_000...now)
            && history.had(.queriers, in: first.time...now)
    }

    // MARK: Receivers

    func alertmanagerTakes(_ alert: AlertNotification, of tenant: TenantID) {
        let subject = hear(alert, of: tenant, isWebhook: false)
        if let other = active[alert.labels]?.subject, other != subject {
            return fail("Alertmanager takes \(subject) for \(other)")
        }
        if !alert.isResolved, alert.endsAt <= now, !history.had(.queriers, in: now - 240_000...now)
        {
            return fail("\(subject) has expired when Alertmanager gets it")
        }
        active[alert.labels] = alert.isResolved ? nil : (subject, alert)
    }

    /// Checks that a webhook message has something new, and that `firing` and `resolved` arrive once each, in order.
    func webhookTakes(_ alerts: [(TenantID, AlertNotification)], from process: SimulatedProcess) {
        var hasNews = false
        for (tenant, alert) in alerts {
            let subject = hear(alert, of: tenant, isWebhook: true)
            let news = News(
                subject: subject,
                startsAt: alert.startsAt,
                isResolved: alert.isResolved
            )
            if alert.isResolved,
                told[News(subject: subject, startsAt: alert.startsAt, isResolved: false)] == nil
            {
                return fail("the webhook gets the end of \(subject) without its start")
            }
            if let first = told[news], !isExcused(first, repeatedBy: process), !wasHandedOver(first)
            {
                if alert.isResolved { return fail("the webhook gets the end of \(subject) again") }
            } else {
                told[news] = (process, now)
                hasNews = true
            }
        }
        if !hasNews {
            fail("the webhook gets a message without news: \(alerts.map(\.1.labels.pairs))")
        }
    }

    /// Whether the process handed a rule group over to another querier while its notification was in flight.
    private func wasHandedOver(_ act: Act) -> Bool {
        handovers.contains { $0.process === act.process && abs($0.time - act.time) < 6000 }
    }

    /// Records a notification, and checks that the alert fires only if its condition holds and resolves only if not.
    private func hear(_ alert: AlertNotification, of tenant: TenantID, isWebhook: Bool) -> Subject {
        let subject = Subject(
            tenant: tenant,
            name: alert.labels["alertname"] ?? "",
            instance: alert.labels["instance"] ?? ""
        )
        let route = SimulatedReceivers.Route(isWebhook: isWebhook, tenant: tenant)
        if heard[route]?[subject]?[alert.startsAt] == nil || alert.isResolved && isWebhook {
            let receiver = isWebhook ? "webhook" : "Alertmanager"
            rules.simulator.trace.note(
                "\(receiver): \(subject) since \(history.text(alert.startsAt)) \(alert.isResolved ? "is resolved" : "fires")",
                at: rules.simulator.now
            )
        }
        heard[route, default: [:]][subject, default: [:]].merge([alert.startsAt: now]) { first, _ in
            first
        }
        // While a sender is away, rules still see its last samples, so the checks below skip such times.
        let seen = alert.startsAt - Self.delay...alert.startsAt
        if !episodes(of: subject).contains(where: { $0.overlaps(seen) }), !isBlind(tenant, in: seen)
        {
            fail("\(subject) fires since \(history.text(alert.startsAt)) without its condition")
        }
        if alert.isResolved, isTrue(subject, throughout: seen.lowerBound...alert.endsAt),
            !isBlind(tenant, in: seen)
        {
            fail(
                "\(subject) is resolved at \(history.text(alert.endsAt)) while its condition is true"
            )
        }
        return subject
    }

    /// Checks that no alert expires in Alertmanager while its condition holds; call it every second.
    ///
    /// Alertmanager ends an alert that is not sent again in time.
    func checkExpired() {
        for (labels, entry) in active where entry.alert.endsAt <= now {
            active[labels] = nil
            let (subject, since) = (entry.subject, now - 240_000...now)
            let route = SimulatedReceivers.Route(isWebhook: false, tenant: subject.tenant)
            guard isTrue(subject, throughout: entry.alert.startsAt - Self.delay...now),
                !history.had(.receiver(route), in: since), !history.had(.queriers, in: since)
            else { continue }
            fail("Alertmanager ends \(subject), because it was not sent again")
        }
    }

    /// Checks that both receivers got an alert for every condition that lasted long enough.
    ///
    /// The alert must be on time, unless a fault affected its delivery path.
    func checkDelivered() {
        for tenant in RuleWorkload.tenants {
            for name in RuleWorkload.alerts {
                for instance in RuleWorkload.instances {
                    let subject = Subject(tenant: tenant, name: name, instance: instance)
                    for isWebhook in [false, true] {
                        checkDelivered(
                            subject,
                            by: SimulatedReceivers.Route(isWebhook: isWebhook, tenant: tenant)
                        )
                    }
                }
            }
        }
    }

    private func checkDelivered(_ subject: Subject, by route: SimulatedReceivers.Route) {
        let receiver = route.isWebhook ? "the webhook" : "Alertmanager"
        let times = heard[route]?[subject] ?? [:]
        var before = Int64.min
        for episode in episodes(of: subject) {
            defer { before = episode.upperBound }
            let (start, due) = (episode.lowerBound, episode.lowerBound + Self.firingTime)
            // Skip an episode that is too short to fire, or whose samples the rules may not have seen. Also skip an
            // episode that begins soon after the previous one, because the previous alert may simply keep firing.
            guard episode.upperBound > due, before < start - Self.delay - RuleWorkload.interval,
                !isBlind(subject.tenant, in: start - Self.delay...due)
            else { continue }
            let arrival = times.filter {
                (start...episode.upperBound + Self.delay).contains($0.key)
            }.values.min()
            let around = start - 30_000...due + 5000
            let isDelayed = [.queriers, .ingesters, .receiver(route)].contains {
                history.had($0, in: around)
            }
            // If a fault has caused a delay, the alert may never arrive in two cases. First, Alertmanager gets only the
            // newest state of an alert, so it may miss the firing state. Second, the alert `Recorded` reads a recording
            // rule of another group, and is evaluated without waiting for that rule's delayed results.
            let mayBeReplaced =
                isDelayed
                && (!route.isWebhook || subject.name == "Recorded")
            rules.cluster.figures[.alertDelivery] += 1
            if arrival == nil, !mayBeReplaced {
                return fail(
                    "\(receiver) never hears of \(subject), which is true from \(history.text(start))"
                )
            }
            if let arrival, arrival > due + 5000, !isDelayed {
                return fail(
                    "\(receiver) hears of \(subject), which is true from \(history.text(start)), only at \(history.text(arrival))"
                )
            }
        }
    }

    // MARK: Conditions

    private func episodes(of subject: Subject) -> [Range<Int64>] {
        guard let sender = rules.senders.first(where: { $0.tenant == subject.tenant }),
            let instance = RuleWorkload.instances.firstIndex(of: subject.instance)
        else { return [] }
        return sender.episodes[instance]
    }

    private func isTrue(_ subject: Subject, throughout time: ClosedRange<Int64>) -> Bool {
        episodes(of: subject).contains {
            $0.contains(time.lowerBound) && $0.contains(time.upperBound)
        }
    }

    private func isBlind(_ tenant: TenantID, in time: ClosedRange<Int64>) -> Bool {
        history.had(.sender(tenant), in: time) || history.had(.memory, in: time)
    }

    private func fail(_ text: String) { rules.cluster.fail(text) }
}
