internal import MetricsModel

extension Lexer {
    /// Reads a name after its first character, and determines whether it is a keyword.
    mutating func keywordOrIdentifier() -> Token {
        position = start
        var hasColon = false
        while let byte = peek, Self.isLetterOrDigit(byte) || byte == UInt8(ascii: ":") {
            hasColon = hasColon || byte == UInt8(ascii: ":")
            position += 1
        }
        if hasColon { return token(.metricIdentifier) }
        guard position - start <= Self.longestKeyword,
            let kind = Self.keywords[bytesOf: lowercasedWord]
        else { return token(.identifier) }
        switch kind {
        case .keyword(.fill), .keyword(.fillLeft), .keyword(.fillRight):
            return token(isFollowedByParenthesis ? kind : .identifier)
        default: return token(kind)
        }
    }

    /// Reads the rest of a keyword that may occur in a duration, such as `step`, after its first character.
    ///
    /// - Returns: nil for any other word. In that case the lexer has advanced only over letters.
    mutating func durationKeyword() -> Token? {
        while let byte = peek, Self.isLetter(byte) { position += 1 }
        guard position - start <= Self.longestKeyword else { return nil }
        switch Self.keywords[bytesOf: lowercasedWord] {
        case .keyword(let keyword)?:
            switch keyword {
            case .step, .range, .minOf, .maxOf: return token(.keyword(keyword))
            default: return nil
            }
        default: return nil
        }
    }

    private var lowercasedWord: String {
        String(decoding: bytes[start..<position], as: UTF8.self).lowercased()
    }

    private var isFollowedByParenthesis: Bool {
        var index = position
        while index < bytes.count, Self.isSpace(bytes[index]) { index += 1 }
        return index < bytes.count && bytes[index] == UInt8(ascii: "(")
    }

    /// All words that are not ordinary names, in lower case.
    private static let keywords: [ByteString: Token.Kind] = {
        var table: [ByteString: Token.Kind] = ["inf": .number, "nan": .number]
        for keyword in Token.Keyword.allCases {
            table[bytesOf: keyword.rawValue] = .keyword(keyword)
        }
        for operation in AggregationOperator.allCases {
            table[bytesOf: operation.rawValue] = .aggregator(operation)
        }
        for operation in [BinaryOperator.and, .or, .unless, .arcTangent] {
            table[bytesOf: operation.rawValue] = .binaryOperator(operation)
        }
        return table
    }()

    private static let longestKeyword = keywords.keys.map(\.string.utf8.count).max() ?? 0
}
