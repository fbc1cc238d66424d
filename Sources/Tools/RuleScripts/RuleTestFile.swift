internal import MetricsModel
package import Ruling
internal import YAMLCoding

/// A file with unit tests of rules, in the format of `promtool test rules`.
///
/// Times and intervals are milliseconds.
package struct RuleTestFile: Sendable {
    /// The paths of the rule files, relative to this file; they may have wildcards.
    package let ruleFiles: [String]
    let evaluationInterval: Int64?
    /// The groups that are evaluated first, in this order.
    let groupOrder: [ByteString]
    let tests: [Test]

    /// - Throws: The first error in the file, with its line number.
    package init(yaml: String) throws(RuleFileError) {
        let root: YAMLNode?
        do throws(YAMLError) {
            root = try YAMLReader.document(in: yaml)
        } catch {
            throw RuleFileError(error)
        }
        guard let root else {
            throw RuleFileError("the file is empty", at: YAMLPosition(line: 1, column: 1))
        }
        // `fuzzy_compare` is accepted but has no effect, because comparisons always ignore the last bits of values.
        let fields = try TestFields(
            root,
            "the file",
            ["rule_files", "evaluation_interval", "group_eval_order", "fuzzy_compare", "tests"]
        )
        ruleFiles = try fields.list("rule_files", TestFields.text)
        evaluationInterval = try fields.duration("evaluation_interval")
        groupOrder = try fields.list("group_eval_order", TestFields.text).map { ByteString($0) }
        guard Set(groupOrder).count == groupOrder.count else {
            throw RuleFileError("group_eval_order has a name twice", at: root.position)
        }
        tests = try fields.list("tests", Test.init)
    }

    struct Test {
        let name: String?
        let interval: Int64?
        /// The time of the first samples and of the first evaluation; the times of checks are relative to it.
        let start: Int64
        let series: [Series]
        let alertChecks: [AlertCheck]
        let expressionChecks: [ExpressionCheck]
        let externalLabels: [ByteString: String]
        let externalURL: String

        init(_ node: YAMLNode) throws(RuleFileError) {
            let fields = try TestFields(
                node,
                "a test",
                [
                    "name", "interval", "start_timestamp", "input_series", "alert_rule_test",
                    "promql_expr_test", "external_labels", "external_url",
                ]
            )
            name = try fields.text("name")
            interval = try fields.duration("interval")
            start = try fields.time("start_timestamp") ?? 0
            series = try fields.list("input_series", Series.init)
            alertChecks = try fields.list("alert_rule_test", AlertCheck.init)
            expressionChecks = try fields.list("promql_expr_test", ExpressionCheck.init)
            externalLabels = try fields.texts("external_labels")
            externalURL = try fields.text("external_url") ?? ""
        }
    }

    struct Series {
        let series: String
        let values: String

        init(_ node: YAMLNode) throws(RuleFileError) {
            let fields = try TestFields(node, "an input series", ["series", "values"])
            series = try fields.requiredText("series")
            values = try fields.text("values") ?? ""
        }
    }

    struct AlertCheck {
        let time: Int64
        let name: String
        let alerts: [ExpectedAlert]

        init(_ node: YAMLNode) throws(RuleFileError) {
            let fields = try TestFields(
                node,
                "a check of alerts",
                ["eval_time", "alertname", "exp_alerts"]
            )
            time = try fields.duration("eval_time") ?? 0
            name = try fields.requiredText("alertname")
            alerts = try fields.list("exp_alerts", ExpectedAlert.init)
        }
    }

    struct ExpectedAlert {
        let labels: [ByteString: String]
        let annotations: [ByteString: String]

        init(_ node: YAMLNode) throws(RuleFileError) {
            let fields = try TestFields(
                node,
                "an expected alert",
                ["exp_labels", "exp_annotations"]
            )
            labels = try fields.texts("exp_labels")
            annotations = try fields.texts("exp_annotations")
        }
    }

    struct ExpressionCheck {
        let time: Int64
        let expression: String
        let samples: [ExpectedSample]

        init(_ node: YAMLNode) throws(RuleFileError) {
            let fields = try TestFields(
                node,
                "a check of an expression",
                ["eval_time", "expr", "exp_samples"]
            )
            time = try fields.duration("eval_time") ?? 0
            expression = try fields.requiredText("expr")
            samples = try fields.list("exp_samples", ExpectedSample.init)
        }
    }

    struct ExpectedSample {
        let labels: String?
        let value: Double?
        let histogram: String?

        init(_ node: YAMLNode) throws(RuleFileError) {
            let fields = try TestFields(
                node,
                "an expected sample",
                ["labels", "value", "histogram"]
            )
            labels = try fields.text("labels")
            value = try fields.number("value")
            histogram = try fields.text("histogram")
        }
    }
}
