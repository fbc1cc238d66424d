internal import MetricsModel
internal import PromQL

/// A value while a template runs.
enum TemplateValue {
    /// An absent value, such as the data of a named template that is called without an argument.
    case missing
    /// The literal `nil`.
    case null
    case bool(Bool)
    case integer(Int)
    case float(Double)
    case imaginary(Double)
    case text(String)
    case histogram(Histogram)
    case labels(TextMap)
    case arguments(TemplateArguments)
    case sample(TemplateContext.Element)
    case samples(TemplateSampleList)
    /// The root data object, which is the value of `.` at the start of a template.
    case data
    /// A point in time, in milliseconds since the Unix epoch.
    case time(Int64)
    /// A duration in nanoseconds.
    case duration(Int64)

    init(_ literal: TemplateLiteral) {
        switch literal {
        case .bool(let value): self = .bool(value)
        case .integer(let value): self = .integer(value)
        case .float(let value): self = .float(value)
        case .imaginary(let value): self = .imaginary(value)
        case .text(let value): self = .text(value)
        }
    }

    init(_ value: SampleValue) {
        switch value {
        case .float(let value): self = .float(value)
        case .histogram(let value): self = .histogram(value)
        }
    }

    /// Whether `if` treats the value as true.
    var isTrue: Bool {
        switch self {
        case .missing, .null: false
        case .bool(let value): value
        case .integer(let value): value != 0
        case .float(let value), .imaginary(let value): value != 0
        case .text(let value): !value.isEmpty
        case .labels(let value): !value.isEmpty
        case .arguments(let value): value.count > 0
        case .samples(let value): !value.elements.isEmpty
        case .duration(let value): value != 0
        case .histogram, .sample, .data, .time: true
        }
    }

    /// Go's name of the type, for messages.
    var typeName: String {
        switch self {
        case .missing, .null: "nil"
        case .bool: "bool"
        case .integer: "int"
        case .float: "float64"
        case .imaginary: "complex128"
        case .text: "string"
        case .histogram: "*histogram.FloatHistogram"
        case .labels: "map[string]string"
        case .arguments: "map[string]interface {}"
        case .sample: "*template.sample"
        case .samples: "template.queryResult"
        case .data:
            "struct { Labels map[string]string; ExternalLabels map[string]string; ExternalURL string; Value interface {} }"
        case .time: "*time.Time"
        case .duration: "*time.Duration"
        }
    }
}

/// The result of a query.
///
/// It is a class because `sortByLabel` sorts its argument in place.
final class TemplateSampleList {
    var elements: [TemplateContext.Element]
    /// The approximate size in bytes of the printed list; see ``TemplateValue/size``.
    let size: Int

    init(_ result: TemplateContext.Elements) {
        elements = result.all
        size = result.size
    }
}

extension TemplateValue {
    /// The approximate size in bytes of ``shown``, computed without building it.
    var size: Int {
        switch self {
        case .text(let value): value.utf8.count
        case .histogram(let value): 16 * value.numberCount
        case .labels(let value): 5 + value.size + 2 * value.count
        case .arguments(let value): value.size
        case .sample(let value): 4 + Self.labels(value.labels).size + Self(value.value).size
        case .samples(let value): value.size
        default: 16
        }
    }

    /// The text that a template prints for the value.
    ///
    /// The case ``data`` carries no content, so ``TemplateRun`` prints that case itself.
    var shown: String {
        switch self {
        case .missing, .data: "<no value>"
        case .null: "<nil>"
        case .bool(let value): value ? "true" : "false"
        case .integer(let value): String(value)
        case .float(let value): FloatText.general(value)
        case .imaginary(let value): "(0+\(FloatText.general(value))i)"
        case .text(let value): value
        case .histogram(let value): value.text
        case .labels(let value): TemplateText.map(value.pairs)
        case .arguments(let value): TemplateText.map(value.pairs.map { ($0.name, $0.value.shown) })
        case .sample(let value): "{\(Self.labels(value.labels).shown) \(Self(value.value).shown)}"
        case .samples(let value):
            "[" + value.elements.map { Self.sample($0).shown }.joined(separator: " ") + "]"
        case .time(let value): TimeLayout.standardText(value)
        case .duration(let value): DurationForm.text(nanoseconds: value)
        }
    }
}

extension Histogram {
    /// An upper bound on how many numbers `printf` can show for this histogram.
    var numberCount: Int {
        6 + 3 * (positive.counts.count + negative.counts.count) + customBounds.count
    }
}

enum TemplateText {
    /// Formats a map as Go does: `map[a:1 b:2]`.
    static func map(_ entries: [(String, String)]) -> String {
        "map[" + entries.map { "\($0):\($1)" }.joined(separator: " ") + "]"
    }
}
