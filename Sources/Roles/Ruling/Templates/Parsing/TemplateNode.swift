/// A part of a parsed template.
indirect enum TemplateNode: Sendable {
    case text(String)
    /// `{{ $value | humanize }}`; a pipeline that sets variables prints nothing.
    case output(TemplatePipeline)
    case condition(TemplateBranch)
    /// `{{ with … }}`: like a condition, but sets the dot (`.`) to the value of the pipeline.
    case with(TemplateBranch)
    case range(TemplateBranch)
    /// `{{ template "name" $value }}`.
    case template(String, TemplatePipeline?)
    /// `{{ break }}`.
    case leaveLoop
    /// `{{ continue }}`.
    case nextElement
}

struct TemplateBranch: Sendable {
    var pipeline: TemplatePipeline
    var body: [TemplateNode]
    /// The part after `else`.
    var alternative: [TemplateNode]
}

/// Commands that pass their results on, as in `$x := query "up" | first`.
struct TemplatePipeline: Sendable {
    /// The variables that are set.
    var variables: [String] = []
    /// Whether the pipeline assigns to existing variables with `=`, instead of declaring new ones with `:=`.
    var assigns = false
    var commands: [[TemplateOperand]] = []
}

indirect enum TemplateOperand: Sendable {
    case dot
    case noValue
    case literal(TemplateLiteral)
    /// A variable, including its dollar sign; `$` alone is the data that was passed to the template.
    case variable(String)
    case function(TemplateFunction)
    case parentheses(TemplatePipeline)
    /// A chain of field accesses on an operand, such as `.Labels.job`.
    case fields(TemplateOperand, [String])
}

enum TemplateLiteral: Sendable {
    case bool(Bool)
    case integer(Int)
    case float(Double)
    /// An imaginary literal such as `2i`, which is supported only because it is valid in Go's templates.
    case imaginary(Double)
    case text(String)
}
