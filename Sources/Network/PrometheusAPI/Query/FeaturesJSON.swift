internal import JSONCoding
internal import PromQL
internal import Querying

/// The response that lists the supported features, using the categories and names of Prometheus 3.14.
enum FeaturesJSON {
    private typealias Category = (name: String, features: [(String, Bool)])

    static func answer(_ features: QueryFeatures) -> JSONBuffer {
        .success(JSON(members: categories(features).map { ($0.name, JSON(members: $0.features)) }))
    }

    private static func categories(_ features: QueryFeatures) -> [Category] {
        let hasExperiments = features.language.contains(.experimentalFunctions)
        return [
            ("api", api.map { ($0, true) }),
            ("promql", language(features)),
            (
                "promql_functions",
                Function.allCases.map { ($0.rawValue, !$0.isExperimental || hasExperiments) }
            ),
            (
                "promql_operators",
                BinaryOperator.allCases.map { ($0.rawValue, true) }
                    + AggregationOperator.allCases.map {
                        ($0.rawValue, !$0.isExperimental || hasExperiments)
                    }
            ),
            ("tsdb", [("exemplar_storage", true), ("native_histograms", true)]),
        ]
    }

    private static let api = [
        "admin", "label_values_match", "openapi_3.1", "query_stats", "query_warnings",
        "remote_write_receiver", "search", "search_fuzz_alg_jarowinkler",
        "search_fuzz_alg_subsequence", "time_range_labels", "time_range_series",
    ]

    /// The keywords and features of the language that are always enabled.
    private static let always = [
        "at_modifier", "bool", "by", "group_left", "group_right", "ignoring", "negative_offset",
        "offset", "on", "per_query_lookback_delta", "per_step_stats", "subqueries", "without",
    ]

    private static func language(_ features: QueryFeatures) -> [(String, Bool)] {
        let (language, evaluation) = (features.language, features.evaluation)
        let hasFill = language.contains(.fillModifiers)
        let hasExtendedRanges = language.contains(.extendedRangeSelectors)
        return always.map { ($0, true) } + [
            ("anchored", hasExtendedRanges),
            ("delayed_name_removal", evaluation.contains(.delayedNameRemoval)),
            ("duration_expr", language.contains(.durationExpressions)),
            ("fill", hasFill),
            ("fill_left", hasFill),
            ("fill_right", hasFill),
            ("smoothed", hasExtendedRanges),
            ("type_and_unit_labels", evaluation.contains(.typeAndUnitLabels)),
        ]
    }
}
