internal import MetricsModel
internal import PromQL

/// Formats values like Go's `Printf`.
///
/// A verb that does not match the type of its argument is not an error; the output shows a marker such as
/// `%!d(string=abc)` instead.
struct FormattedText {
    /// The largest width and precision.
    private static let maximumSize = 10_000
    /// The maximum length of an argument index such as `[2]`, including the brackets.
    private static let maximumBracketSize = 24

    /// A parsed format directive, such as `%+08.2f`.
    struct Directive {
        var isLeft = false
        var hasPlus = false
        var isAlternative = false
        var hasBlank = false
        var hasZeros = false
        var width = 0
        var precision: Int?
        var verb: Character = "v"
    }

    /// The unparsed rest of a format string.
    ///
    /// It consists of Unicode scalars, because a `Character` would join a `%` with a following combining accent.
    private typealias Format = Substring.UnicodeScalarView

    private var result = ""
    private let arguments: [TemplateValue]
    private let budget: TemplateBudget
    private var nextArgument = 0
    /// Whether the format chose an argument by its number.
    private var isReordered = false

    static func text(
        _ format: String,
        _ arguments: [TemplateValue],
        _ budget: TemplateBudget
    ) throws(TemplateFault) -> String {
        var text = FormattedText(arguments, budget)
        try text.append(format)
        return text.result
    }

    private init(_ arguments: [TemplateValue], _ budget: TemplateBudget) {
        self.arguments = arguments
        self.budget = budget
    }

    private mutating func append(_ format: String) throws(TemplateFault) {
        var rest = Substring(format).unicodeScalars
        while let scalar = rest.popFirst() {
            guard scalar == "%" else {
                result.unicodeScalars.append(scalar)
                continue
            }
            try appendDirective(&rest)
            try TemplateBudget.checkText(size: result.utf8.count)
        }
        guard !isReordered, nextArgument < arguments.count else { return }
        try budget.spend(onTextOf: arguments[nextArgument...].reduce(0) { $0 + $1.size })
        let extra = arguments[nextArgument...].map { "\($0.typeName)=\($0.shown)" }
        result += "%!(EXTRA \(extra.joined(separator: ", ")))"
    }

    private mutating func appendDirective(_ format: inout Format) throws(TemplateFault) {
        var directive = Directive()
        while let flag = format.first, Self.set(flag, in: &directive) { _ = format.popFirst() }
        takeArgumentNumber(&format)
        if Self.take("*", &format) {
            directive.width = takeSize() ?? 0
        } else {
            directive.width = Self.takeNumber(&format) ?? 0
        }
        if Self.take(".", &format) {
            takeArgumentNumber(&format)
            if Self.take("*", &format) {
                directive.precision = takeSize()
            } else {
                directive.precision = Self.takeNumber(&format) ?? 0
            }
        }
        takeArgumentNumber(&format)
        guard let verb = format.popFirst() else {
            result += "%!(NOVERB)"
            return
        }
        directive.verb = Character(verb)
        if verb == "%" {
            result += "%"
        } else if nextArgument < arguments.count {
            try budget.spend(onTextOf: Self.size(of: arguments[nextArgument], directive))
            result += Self.text(arguments[nextArgument], directive)
            nextArgument += 1
        } else {
            result += "%!\(verb)(\(isReordered ? "BADINDEX" : "MISSING"))"
        }
    }

    /// The approximate size in bytes of a value after formatting.
    ///
    /// The directive's width and precision apply to each part of a compound value, such as each name and value of a
    /// label set.
    private static func size(of value: TemplateValue, _ directive: Directive) -> Int {
        let partCount =
            switch value {
            case .labels(let labels): 2 * labels.count
            case .histogram(let histogram): histogram.numberCount
            default: 1
            }
        return value.size + partCount * (directive.width + (directive.precision ?? 0))
    }

    private static func set(_ flag: Unicode.Scalar, in directive: inout Directive) -> Bool {
        switch flag {
        case "-": directive.isLeft = true
        case "+": directive.hasPlus = true
        case "#": directive.isAlternative = true
        case " ": directive.hasBlank = true
        case "0": directive.hasZeros = true
        default: return false
        }
        return true
    }

    private static func take(_ scalar: Unicode.Scalar, _ format: inout Format) -> Bool {
        format.first == scalar && format.popFirst() != nil
    }

    private static func takeNumber(_ format: inout Format) -> Int? {
        let digits = format.prefix { ("0"..."9").contains($0) }
        format = format[digits.endIndex...]
        return digits.isEmpty ? nil : min(Int(String(digits)) ?? maximumSize, maximumSize)
    }

    /// Consumes an argument index such as `[2]`, which chooses the next argument.
    private mutating func takeArgumentNumber(_ format: inout Format) {
        guard format.first == "[",
            let end = format.prefix(Self.maximumBracketSize).firstIndex(of: "]")
        else { return }
        isReordered = true
        let number = Int(String(format[..<end].dropFirst())) ?? 0
        nextArgument = number > 0 ? number - 1 : arguments.count
        format = format[end...].dropFirst()
    }

    /// Takes a width or precision from the arguments.
    private mutating func takeSize() -> Int? {
        guard nextArgument < arguments.count else {
            result += "%!(BADWIDTH)"
            return nil
        }
        nextArgument += 1
        guard case .integer(let size) = arguments[nextArgument - 1], size >= 0 else {
            result += "%!(BADWIDTH)"
            return nil
        }
        return min(size, Self.maximumSize)
    }

    // MARK: Values

    static func text(_ value: TemplateValue, _ directive: Directive) -> String {
        if directive.verb == "T" { return padded(value.typeName, directive) }
        if let text = fitting(value, directive) { return text }
        if case .null = value { return "%!\(directive.verb)(<nil>)" }
        var plain = directive
        plain.verb = "v"
        let shown = fitting(value, plain) ?? value.shown
        return "%!\(directive.verb)(\(value.typeName)=\(shown))"
    }

    /// - Returns: nil if the directive's verb does not apply to the type of the value.
    private static func fitting(_ value: TemplateValue, _ directive: Directive) -> String? {
        switch value {
        case .float(let number): return float(number, directive)
        case .integer(let number): return integer(number, directive)
        case .text(let text): return string(text, directive)
        case .histogram(let histogram): return self.histogram(histogram, directive)
        case .bool: return "tv".contains(directive.verb) ? padded(value.shown, directive) : nil
        case .labels(let labels):
            return TemplateText.map(
                labels.pairs.map { (text(.text($0), directive), text(.text($1), directive)) }
            )
        default: return "sv".contains(directive.verb) ? padded(value.shown, directive) : nil
        }
    }

    private static func float(_ value: Double, _ directive: Directive) -> String? {
        let verb = directive.verb
        guard "vgGeEfFxXb".contains(verb) else { return nil }
        var text: String
        if let special = FloatFormat.special(value) {
            text = special == "+Inf" && !directive.hasPlus && directive.hasBlank ? " Inf" : special
            var blank = directive
            blank.hasZeros = false
            return padded(text, blank)
        }
        switch verb {
        case "b": text = binary(value)
        case "x", "X": text = hexadecimal(value, directive)
        case "v", "g", "G":
            if let precision = directive.precision {
                let format = directive.isAlternative ? "%#.\(precision)g" : "%.\(precision)g"
                text = FloatFormat.formatted(format, value)
            } else {
                text =
                    directive.isAlternative
                    ? FloatFormat.formatted("%#g", value) : FloatText.general(value)
            }
            if verb == "G" { text = text.uppercased() }
        default:
            let letter = verb == "F" ? "f" : String(verb)
            text = FloatFormat.formatted("%.\(directive.precision ?? 6)\(letter)", value)
        }
        return padded(signed(text, directive), directive)
    }

    /// Formats the exact value as a mantissa and a power of 2, like Go's `%b`.
    private static func binary(_ value: Double) -> String {
        let mantissa = value.significandBitPattern | (value.isNormal ? 1 << 52 : 0)
        let exponent = Int(max(value.exponentBitPattern, 1)) - 1075
        return (value.sign == .minus ? "-" : "")
            + "\(mantissa)p\(exponent < 0 ? "" : "+")\(exponent)"
    }

    /// Like C's `%a`, but with two digits in the exponent.
    private static func hexadecimal(_ value: Double, _ directive: Directive) -> String {
        let format = directive.precision.map { "%.\($0)a" } ?? "%a"
        var text = FloatFormat.formatted(format, value)
        if let power = text.firstIndex(of: "p"), text[power...].count == 3 {
            text.insert("0", at: text.index(power, offsetBy: 2))
        }
        return directive.verb == "X" ? text.uppercased() : text
    }

    static func integer(_ value: Int, _ directive: Directive) -> String? {
        let radix: Int
        switch directive.verb {
        case "d", "v": radix = 10
        case "x", "X": radix = 16
        case "o", "O": radix = 8
        case "b": radix = 2
        case "c", "q", "U":
            guard let scalar = UInt32(exactly: value).flatMap(Unicode.Scalar.init) else {
                return padded("\u{FFFD}", directive)
            }
            let code = String(value, radix: 16, uppercase: true)
            return switch directive.verb {
            case "c": padded(String(scalar), directive)
            case "q": padded("'\(scalar)'", directive)
            default: padded("U+" + zeros(4 - code.count) + code, directive)
            }
        default: return nil
        }
        var digits = String(value.magnitude, radix: radix, uppercase: directive.verb == "X")
        digits = zeros((directive.precision ?? 0) - digits.count) + digits
        if directive.isAlternative, radix == 16 {
            digits = (directive.verb == "x" ? "0x" : "0X") + digits
        }
        var plain = directive
        if directive.precision != nil { plain.hasZeros = false }
        return padded(signed((value < 0 ? "-" : "") + digits, directive), plain)
    }

    static func string(_ text: String, _ directive: Directive) -> String? {
        let cut = directive.precision.map { String(text.unicodeScalars.prefix($0)) } ?? text
        switch directive.verb {
        case "s", "v": return padded(cut, directive)
        case "x", "X":
            let bytes = text.utf8.map {
                zeros($0 < 16 ? 1 : 0) + String($0, radix: 16, uppercase: directive.verb == "X")
            }
            return padded(bytes.joined(separator: directive.hasBlank ? " " : ""), directive)
        case "q":
            if directive.isAlternative, !cut.utf8.contains(where: "`\n".utf8.contains) {
                return padded("`\(cut)`", directive)
            }
            let quoted = QuotedText.quote(cut)
            return padded(directive.hasPlus ? escaped(quoted) : quoted, directive)
        default: return nil
        }
    }

    /// Escapes all characters that are not ASCII.
    private static func escaped(_ text: String) -> String {
        text.unicodeScalars.map { scalar in
            guard !scalar.isASCII else { return String(scalar) }
            let code = String(scalar.value, radix: 16)
            return scalar.value < 0x1_0000
                ? "\\u" + zeros(4 - code.count) + code : "\\U" + zeros(8 - code.count) + code
        }.joined()
    }

    private static func signed(_ text: String, _ directive: Directive) -> String {
        guard !text.hasPrefix("-") else { return text }
        return (directive.hasPlus ? "+" : directive.hasBlank ? " " : "") + text
    }

    private static func padded(_ text: String, _ directive: Directive) -> String {
        let missing = directive.width - text.unicodeScalars.count
        guard missing > 0 else { return text }
        if directive.isLeft { return text + String(repeating: " ", count: missing) }
        guard directive.hasZeros else { return String(repeating: " ", count: missing) + text }
        // Insert the padding zeros between the sign and the digits.
        let sign = text.unicodeScalars.prefix(while: "+- ".unicodeScalars.contains)
        return String(sign) + zeros(missing) + String(text.unicodeScalars[sign.endIndex...])
    }

    private static func zeros(_ count: Int) -> String {
        String(repeating: "0", count: max(0, count))
    }
}
