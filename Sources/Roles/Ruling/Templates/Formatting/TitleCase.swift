/// Begins each word with a capital letter and leaves the rest as it is.
///
/// Word boundaries follow Unicode's rules (UAX 29): `node-exporter` is two words, but `a.b`, `o'neil` and `kube_state`
/// are one word each.
enum TitleCase {
    private enum Kind {
        case letter
        case digit
        case connector
        /// Belongs to the word if there is a letter on both sides.
        case betweenLetters
        /// Belongs to the word if there is a digit on both sides.
        case betweenDigits
        case betweenBoth
        case mark
        case other

        init(_ scalar: Unicode.Scalar) {
            switch scalar {
            case ".", "'", "\u{2018}", "\u{2019}": self = .betweenBoth
            case ":", "\u{B7}": self = .betweenLetters
            case ",", ";": self = .betweenDigits
            case _ where scalar.properties.isAlphabetic: self = .letter
            default:
                switch scalar.properties.generalCategory {
                case .decimalNumber: self = .digit
                case .connectorPunctuation: self = .connector
                case .nonspacingMark, .enclosingMark, .spacingMark, .format: self = .mark
                default: self = .other
                }
            }
        }
    }

    static func text(_ text: String) -> String {
        let scalars = Array(text.unicodeScalars)
        let kinds = scalars.map(Kind.init)
        var result = ""
        var isCapitalized = false
        for (index, scalar) in scalars.enumerated() {
            if !continuesWord(index, kinds) { isCapitalized = false }
            if !isCapitalized, scalar.properties.isCased {
                result += scalar.properties.titlecaseMapping
                isCapitalized = true
            } else {
                result.unicodeScalars.append(scalar)
            }
        }
        return result
    }

    /// Whether a character belongs to the same word as the one before.
    private static func continuesWord(_ index: Int, _ kinds: [Kind]) -> Bool {
        guard index > 0 else { return false }
        let (before, kind) = (kinds[index - 1], kinds[index])
        switch kind {
        case .letter, .digit:
            switch before {
            case .letter, .digit, .connector, .mark: return true
            case .other: return false
            default: return index > 1 && joins(before, kinds[index - 2], kind)
            }
        case .connector: return before == .letter || before == .digit || before == .connector
        case .mark: return true
        case .other: return false
        default: return index + 1 < kinds.count && joins(kind, before, kinds[index + 1])
        }
    }

    private static func joins(_ middle: Kind, _ left: Kind, _ right: Kind) -> Bool {
        guard left == right else { return false }
        return switch middle {
        case .betweenBoth: left == .letter || left == .digit
        case .betweenLetters: left == .letter
        case .betweenDigits: left == .digit
        default: false
        }
    }
}
