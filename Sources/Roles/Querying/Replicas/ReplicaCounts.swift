internal import ClusterInterface
internal import MetricsModel

/// Counts series across several ingesters; a series counts unless its newest sample is a staleness marker.
enum ReplicaCounts {
    private struct Newest {
        let time: Int64
        /// The index of the series' group; nil if the sample is a staleness marker.
        let group: Int?
    }

    /// - Parameter answers: The response of each ingester; a series occurs at most once in a response.
    /// - Returns: The groups, sorted by the smallest series fingerprint in each group. An aggregation returns its
    ///   groups in the same order. The result is nil if a series has both a value and a staleness marker at its newest
    ///   timestamp.
    static func groups(of answers: [[NewestSamples]]) -> [GroupCount]? {
        var groups: [(first: Fingerprint?, counted: GroupCount)] = []
        var numbers: [Labels: Int] = [:]
        func groupNumbers(_ piece: NewestSamples) -> [Int] {
            piece.labels.map { labels in
                if let number = numbers[labels] { return number }
                numbers[labels] = groups.count
                groups.append((nil, GroupCount(labels: labels, count: 0)))
                return groups.count - 1
            }
        }
        func add(_ fingerprint: Fingerprint, to group: Int) {
            groups[group].first = min(groups[group].first ?? fingerprint, fingerprint)
            groups[group].counted.count += 1
        }
        func sorted() -> [GroupCount] {
            groups.compactMap { group in group.first.map { ($0, group.counted) } }
                .sorted { $0.0 < $1.0 }.map(\.1)
        }
        // If the number of ingesters equals the replication factor, their responses are usually equal. In that case,
        // count only the first response, which needs no table to find duplicate series.
        guard Set(answers.map(checksum)).count > 1 else {
            for piece in answers.first ?? [] {
                let numbers = groupNumbers(piece)
                for (fingerprint, group) in zip(piece.fingerprints, piece.groups)
                where group != NewestSamples.stale {
                    add(fingerprint, to: numbers[Int(group)])
                }
            }
            return sorted()
        }
        var series: [Fingerprint: Newest] = [:]
        for piece in answers.joined() {
            let numbers = groupNumbers(piece)
            for (index, fingerprint) in piece.fingerprints.enumerated() {
                let group = piece.groups[index]
                let newest = Newest(
                    time: piece.times[index],
                    group: group == NewestSamples.stale ? nil : numbers[Int(group)]
                )
                if let known = series[fingerprint], known.time >= newest.time {
                    if known.time == newest.time, known.group != newest.group { return nil }
                } else {
                    series[fingerprint] = newest
                }
            }
        }
        for (fingerprint, newest) in series {
            if let group = newest.group { add(fingerprint, to: group) }
        }
        return sorted()
    }

    /// An order-independent checksum of an answer's series and of which of them are stale.
    private static func checksum(_ answer: [NewestSamples]) -> UInt64 {
        var sum: UInt64 = 0
        for piece in answer {
            for (fingerprint, group) in zip(piece.fingerprints, piece.groups) {
                sum &+= group == NewestSamples.stale ? fingerprint.high : fingerprint.low
            }
        }
        return sum
    }
}
