internal import Hummingbird
internal import JSONCoding

/// Targets as Prometheus shows them.
extension QueryAPI {
    /// Routes that return empty lists, because Engram scrapes no targets.
    ///
    /// The routes exist because Prometheus clients ask for targets, and some clients would fail on an error response.
    var targetRoutes: [Route] {
        [
            empty(
                "targets",
                #"{"activeTargets":[],"droppedTargets":[],"droppedTargetCounts":{}}"#
            ),
            empty("targets/metadata", "[]"),
            empty("scrape_pools", #"{"scrapePools":[]}"#),
            empty("alertmanagers", #"{"activeAlertmanagers":[],"droppedAlertmanagers":[]}"#),
        ]
    }

    private func empty(_ name: String, _ data: String) -> Route {
        route(
            name,
            by: [.get],
            for: .anyone,
            "Answers like a Prometheus that scrapes nothing and knows no Alertmanager.",
            answer: "`data` has empty lists"
        ) { _, _ in .success(.verbatim(data)) }
    }
}
