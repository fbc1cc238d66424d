internal import JSONCoding

extension Incident {
    func isOngoing(_ timeline: Timeline) -> Bool {
        timeline.slots.range.upperBound - time.upperBound <= timeline.recent
    }

    /// Describes when the incident happened, as the end of a sentence, such as " since 10:30".
    func period(_ timeline: Timeline) -> Sentence {
        let beganBefore =
            time.lowerBound - timeline.observed.lowerBound < max(Slots.minute, timeline.interval)
        return switch (beganBefore, isOngoing(timeline)) {
        case (true, true): " in this range"
        case (true, false): " until \(time: time.upperBound)"
        case (false, true): " since \(time: time.lowerBound)"
        case (false, false): " from \(time: time.lowerBound) to \(time: time.upperBound)"
        }
    }

    /// Describes what happened to the requests that `subject` names, as the beginning of a sentence.
    func statement(about subject: Sentence, of row: TrafficRow) -> Sentence {
        let share = TrafficText.share(share)
        switch kind {
        case .failures:
            return
                "\(share) of \(part: subject) \(row.party?.kind == .service && row.hasPeers ? "reached no workload" : "failed")"
        case .clientErrors: return "\(share) of \(part: subject) got client errors"
        case .slow:
            let usual = seconds?.usual.map { " instead of " + TrafficText.duration($0) } ?? ""
            return
                "The \(row.hasBuckets ? "p99" : "mean duration") of \(part: subject) was \(isBeyondBuckets ? "more than " : "")\(TrafficText.duration(seconds?.during ?? 0))\(usual)"
        }
    }

    func json(of row: TrafficRow, _ timeline: Timeline) -> JSON {
        [
            "party": row.party?.json, "kind": kind.rawValue, "start": JSON(time: time.lowerBound),
            "end": JSON(time: time.upperBound),
            "is_ongoing": isOngoing(timeline), "count": JSON(count.rounded()), "share": JSON(share),
            "code": response?.code.text, "seconds": seconds.map { JSON($0.during) },
        ]
    }

    /// Describes the most frequent response, as the end of a sentence, such as ", most often with 503"; empty for nil.
    static func manner(_ response: (code: ResponseCode, isOnly: Bool)?) -> Sentence {
        guard let (code, isOnly) = response else { return "" }
        return
            "\(isOnly ? " with " : ", most often with ")\(code: code.text)\(code.words.isEmpty ? "" : " (\(code.words))")"
    }
}
