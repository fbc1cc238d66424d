internal import Glibc
internal import MetricsModel

/// The functions of PromQL, which are those of Prometheus 3.14.
///
/// Raw values are their names in queries.
///
/// To add a function, add its name here and its entry to the initializer below.
public enum Function: String, CaseIterable, Sendable, Hashable {
    case abs
    case absent
    case absentOverTime = "absent_over_time"
    case acos
    case acosh
    case asin
    case asinh
    case atan
    case atanh
    case avgOverTime = "avg_over_time"
    case ceil
    case changes
    case clamp
    case clampMax = "clamp_max"
    case clampMin = "clamp_min"
    case cos
    case cosh
    case countOverTime = "count_over_time"
    case dayOfMonth = "day_of_month"
    case dayOfWeek = "day_of_week"
    case dayOfYear = "day_of_year"
    case daysInMonth = "days_in_month"
    case deg
    case delta
    case deriv
    case doubleExponentialSmoothing = "double_exponential_smoothing"
    case end
    case exp
    case firstOverTime = "first_over_time"
    case floor
    case histogramAvg = "histogram_avg"
    case histogramCount = "histogram_count"
    case histogramFraction = "histogram_fraction"
    case histogramQuantile = "histogram_quantile"
    case histogramQuantiles = "histogram_quantiles"
    case histogramStddev = "histogram_stddev"
    case histogramStdvar = "histogram_stdvar"
    case histogramSum = "histogram_sum"
    case hour
    case idelta
    case increase
    case info
    case irate
    case labelJoin = "label_join"
    case labelReplace = "label_replace"
    case lastOverTime = "last_over_time"
    case ln
    case log10
    case log2
    case madOverTime = "mad_over_time"
    case maxOf = "max_of"
    case maxOverTime = "max_over_time"
    case minOf = "min_of"
    case minOverTime = "min_over_time"
    case minute
    case month
    case pi
    case predictLinear = "predict_linear"
    case presentOverTime = "present_over_time"
    case quantileOverTime = "quantile_over_time"
    case rad
    case range
    case rate
    case resets
    case round
    case scalar
    case sgn
    case sin
    case sinh
    case sort
    case sortByLabel = "sort_by_label"
    case sortByLabelDesc = "sort_by_label_desc"
    case sortDesc = "sort_desc"
    case sqrt
    case start
    case startTimestamp = "start_timestamp"
    case stddevOverTime = "stddev_over_time"
    case stdvarOverTime = "stdvar_over_time"
    case step
    case sumOverTime = "sum_over_time"
    case tan
    case tanh
    case time
    case timestamp
    case tsOfFirstOverTime = "ts_of_first_over_time"
    case tsOfLastOverTime = "ts_of_last_over_time"
    case tsOfMaxOverTime = "ts_of_max_over_time"
    case tsOfMinOverTime = "ts_of_min_over_time"
    case vector
    case year
}

extension FunctionDefinition {
    /// Creates the definition of a function: its arguments, its properties and its implementation.
    init(_ function: Function) {
        self =
            switch function {
            case .abs: .float { $0.isNaN ? .nan : $0.magnitude }
            case .absent: .vector([.vector], needs: NeededLabels.none, Evaluation.absent)
            case .absentOverTime:
                .vector([.matrix], needs: NeededLabels.none, Evaluation.absentOverTime)
            case .acos: .float { acos($0) }
            case .acosh: .float { acosh($0) }
            case .asin: .float { asin($0) }
            case .asinh: .float { asinh($0) }
            case .atan: .float { atan($0) }
            case .atanh: .float { atanh($0) }
            case .avgOverTime: .range(.sum(isAverage: true))
            case .ceil: .float { $0.rounded(.up) }
            case .changes: .range(.pairs(.changes))
            case .clamp: .elements([.vector, .scalar, .scalar], Evaluation.clamp)
            case .clampMax: .elements([.vector, .scalar], Evaluation.clampMax)
            case .clampMin: .elements([.vector, .scalar], Evaluation.clampMin)
            case .cos: .float { cos($0) }
            case .cosh: .float { Hyperbolic.cosine($0) }
            case .countOverTime: .range(.samples(.count))
            case .dayOfMonth: .date { $0.day }
            case .dayOfWeek: .date { $0.dayOfWeek }
            case .dayOfYear: .date { $0.dayOfYear }
            case .daysInMonth: .date { $0.daysInMonth }
            case .deg: .float { $0 * 180 / .pi }
            case .delta: .range(.growth(isCounter: false, isRate: false))
            case .deriv: .range(.window { LinearRegression.slope(of: $0) })
            case .doubleExponentialSmoothing:
                .range(
                    .kernel({ $0.smoothing }, check: RangeFunction.checkSmoothing),
                    of: [.matrix, .scalar, .scalar]
                ).experimental
            case .end: .parameter { Double($0.end) / 1000 }.experimental
            case .exp: .float { exp($0) }
            case .firstOverTime: .range(.samples(.first))
            case .floor: .float { $0.rounded(.down) }
            case .histogramAvg: .histogram { $0.mean }.reading(.totals)
            case .histogramCount: .histogram { $0.count }.reading(.totals)
            case .histogramFraction:
                .vector([.scalar, .scalar, .vector], needs: .all, Evaluation.histogramFraction)
                    .reading(.buckets)
            case .histogramQuantile:
                .vector([.scalar, .vector], needs: .all, Evaluation.histogramQuantile)
                    .reading(.buckets)
            case .histogramQuantiles:
                .vector(
                    [.vector, .string, .scalar, .scalar],
                    variadic: 9,
                    needs: .all,
                    Evaluation.histogramQuantiles
                ).reading(.buckets).experimental
            case .histogramStddev: .histogram { $0.variance.squareRoot() }.reading(.buckets)
            case .histogramStdvar: .histogram { $0.variance }.reading(.buckets)
            case .histogramSum: .histogram { $0.sum }.reading(.totals)
            case .hour: .date { $0.hour }
            case .idelta: .range(.lastGrowth(isRate: false))
            case .increase: .range(.growth(isCounter: true, isRate: false))
            case .info:
                .vector([.vector, .vector], variadic: 1, needs: .all, Evaluation.info).experimental
            case .irate: .range(.lastGrowth(isRate: true))
            case .labelJoin:
                .vector(
                    [.vector, .string, .string, .string],
                    variadic: -1,
                    needs: .all,
                    Evaluation.labelJoin
                )
            case .labelReplace:
                .vector(
                    [.vector, .string, .string, .string, .string],
                    needs: .all,
                    Evaluation.labelReplace
                )
            case .lastOverTime: .range(.samples(.last))
            case .ln: .float { log($0) }
            case .log10: .float { log10($0) }
            case .log2: .float { log2($0) }
            case .madOverTime:
                .range(.window { OverTimeFunctions.medianDeviation($0) }).experimental
            case .maxOf: .scalar([.scalar, .scalar], Evaluation.maxOf).experimental
            case .maxOverTime: .range(.kernel { _ in WindowRunner(ExtremeKernel(isMaximum: true)) })
            case .minOf: .scalar([.scalar, .scalar], Evaluation.minOf).experimental
            case .minOverTime:
                .range(.kernel { _ in WindowRunner(ExtremeKernel(isMaximum: false)) })
            case .minute: .date { $0.minute }
            case .month: .date { $0.month }
            case .pi: .scalar([], Evaluation.pi)
            case .predictLinear:
                .range(.kernel { $0.prediction }, of: [.matrix, .scalar]).changingWithTime
            case .presentOverTime: .range(.samples(.presence))
            case .quantileOverTime:
                .range(
                    .kernel({ $0.quantile }, check: RangeFunction.checkQuantiles),
                    of: [.scalar, .matrix]
                )
            case .rad: .float { $0 * .pi / 180 }
            case .range:
                .parameter { Double($0.end.saturatingSubtract($0.start)) / 1000 }.experimental
            case .rate: .range(.growth(isCounter: true, isRate: true))
            case .resets: .range(.pairs(.resets))
            case .round: .elements([.vector, .scalar], variadic: 1, Evaluation.round)
            case .scalar: .scalar([.vector], needs: NeededLabels.none, Evaluation.onlyValue)
            case .sgn: .float { $0 < 0 ? -1 : $0 > 0 ? 1 : $0 }
            case .sin: .float { sin($0) }
            case .sinh: .float { Hyperbolic.sine($0) }
            case .sort: .vector([.vector], Evaluation.sort).ordered
            case .sortByLabel:
                .vector([.vector, .string], variadic: -1, needs: .all, Evaluation.sortByLabel)
                    .ordered.experimental
            case .sortByLabelDesc:
                .vector([.vector, .string], variadic: -1, needs: .all, Evaluation.sortByLabelDesc)
                    .ordered.experimental
            case .sortDesc: .vector([.vector], Evaluation.sortDesc).ordered
            case .sqrt: .float { $0.squareRoot() }
            case .start: .parameter { Double($0.start) / 1000 }.experimental
            case .startTimestamp: .elements([.vector], Evaluation.startTimestamp).experimental
            case .stddevOverTime: .range(.window { OverTimeFunctions.deviation($0) })
            case .stdvarOverTime: .range(.window { OverTimeFunctions.variance($0) })
            case .step: .parameter { Double($0.step) / 1000 }.experimental
            case .sumOverTime: .range(.sum(isAverage: false))
            case .tan: .float { tan($0) }
            case .tanh: .float { tanh($0) }
            case .time: .scalar([], Evaluation.time).changingWithTime
            case .timestamp: .elements([.vector], Evaluation.timestamp).changingWithTime
            case .tsOfFirstOverTime: .range(.samples(.firstTime)).experimental
            case .tsOfLastOverTime: .range(.samples(.lastTime)).experimental
            case .tsOfMaxOverTime:
                .range(.window { OverTimeFunctions.timeOfMaximum($0) }).experimental
            case .tsOfMinOverTime:
                .range(.window { OverTimeFunctions.timeOfMinimum($0) }).experimental
            case .vector: .vector([.scalar], Evaluation.vectorOfScalar)
            case .year: .date { $0.year }
            }
    }
}

/// Hyperbolic functions that return the same results as in Prometheus.
///
/// As in Prometheus, they overflow for every argument at which `exp` overflows. The C library's `sinh` and `cosh`
/// overflow only at slightly larger arguments.
private enum Hyperbolic {
    static func sine(_ value: Double) -> Double {
        value.magnitude > 21 ? halfExponential(value) : sinh(value)
    }

    static func cosine(_ value: Double) -> Double {
        value.magnitude > 21 ? halfExponential(value).magnitude : cosh(value)
    }

    /// Returns `exp(|value|) / 2` with the sign of `value`.
    ///
    /// Far from 0, this approximates `sinh`, and its magnitude approximates `cosh`.
    private static func halfExponential(_ value: Double) -> Double {
        let half = exp(value.magnitude) * 0.5
        return value < 0 ? -half : half
    }
}
