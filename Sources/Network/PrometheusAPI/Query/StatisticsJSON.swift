internal import PromQL

/// Writes the cost of a query as the member `stats` of a response.
enum StatisticsJSON {
    /// The level of detail of the written statistics.
    enum Detail {
        case none
        case totals
        /// Also includes the samples of each step.
        case perStep

        /// - Parameter parameter: The value of the request parameter `stats`. The value `all` selects ``perStep``, any
        ///   other value selects the totals, and nil selects no statistics.
        init(parameter: String?) {
            switch parameter {
            case nil: self = .none
            case "all": self = .perStep
            default: self = .totals
            }
        }
    }

    static func write(
        _ statistics: QueryStatistics,
        _ detail: Detail,
        to json: inout JSONBuffer
    ) {
        guard detail != .none else { return }
        json.raw(",\"stats\":{\"timings\":{")
        timings(statistics.timings, &json)
        json.raw("},\"samples\":{")
        if detail == .perStep {
            steps(
                "\"totalQueryableSamplesPerStep\":",
                statistics.totalQueryableSamplesPerStep,
                &json
            )
            steps("\"samplesReadPerStep\":", statistics.samplesReadPerStep, &json)
        }
        json.raw("\"totalQueryableSamples\":")
        json.integer(Int64(statistics.totalQueryableSamples))
        json.raw(",\"samplesRead\":")
        json.integer(Int64(statistics.samplesRead))
        json.raw(",\"peakSamples\":")
        json.integer(Int64(statistics.peakSamples))
        json.raw("}}")
    }

    private static func timings(_ timings: QueryTimings, _ json: inout JSONBuffer) {
        json.raw("\"evalTotalTime\":")
        json.seconds(timings.evalTotal)
        json.raw(",\"resultSortTime\":")
        json.seconds(timings.resultSort)
        json.raw(",\"queryPreparationTime\":")
        json.seconds(timings.queryPreparation)
        json.raw(",\"innerEvalTime\":")
        json.seconds(timings.innerEval)
        json.raw(",\"execQueueTime\":")
        json.seconds(timings.execQueue)
        json.raw(",\"execTotalTime\":")
        json.seconds(timings.execTotal)
    }

    /// Writes `key` with the value `[[time,count],…]`; nothing if the steps were not counted.
    private static func steps(
        _ key: StaticString,
        _ steps: [QueryStatistics.StepCount],
        _ json: inout JSONBuffer
    ) {
        guard !steps.isEmpty else { return }
        json.raw(key)
        json.list(steps) { json, step in
            json.raw("[")
            json.timestamp(step.timestamp)
            json.raw(",")
            json.integer(Int64(step.count))
            json.raw("]")
        }
        json.raw(",")
    }
}
