internal import CRE2

extension RegularExpression {
    /// The number of instructions in the program that RE2 compiled from the expression.
    ///
    /// In the worst case, a search runs every instruction for each byte of the text.
    package var instructionCount: Int { Int(engram_re2_instruction_count(engine)) }

    /// About how many bytes the compiled expression takes.
    package var programSize: Int { 24 * instructionCount }

    /// Whether the expression matches any part of the text.
    package func isFound(in text: String) -> Bool {
        var text = text
        return text.withUTF8 { firstMatch(in: $0, from: 0, groupCount: 0) != nil }
    }

    /// The text with every match replaced.
    ///
    /// An empty match is replaced too, unless it directly follows another match.
    ///
    /// - Parameters:
    ///   - template: The replacement, which may refer to groups as described in ``ReplacementTemplate``.
    ///   - willSearch: Called before each search with the number of bytes that the search may have to read, and with
    ///     the size of the result so far. Every search may read the whole rest of the text, so the time can be
    ///     quadratic.
    package func replacingMatches(
        in text: String,
        with template: String,
        willSearch: (_ restSize: Int, _ resultSize: Int) throws -> Void
    ) throws -> String {
        let replacement = ReplacementTemplate(template, for: self)
        var text = text
        return try text.withUTF8 { bytes in
            var result: [UInt8] = []
            var copied = 0
            var position = 0
            while position <= bytes.count {
                try willSearch(bytes.count - position, result.count)
                guard let groups = firstMatch(in: bytes, from: position, groupCount: groupCount),
                    let match = groups[0]
                else { break }
                if !match.isEmpty || match.lowerBound > copied || copied == 0 {
                    result += bytes[copied..<match.lowerBound]
                    let captures = groups.map { range in
                        range.map {
                            String(
                                decoding: UnsafeBufferPointer(rebasing: bytes[$0]),
                                as: UTF8.self
                            )
                        }
                    }
                    result += replacement.expand(captures).utf8
                    copied = match.upperBound
                }
                position = match.upperBound
                if match.isEmpty { position = Self.nextCharacter(after: position, in: bytes) }
            }
            result += bytes[min(copied, bytes.count)...]
            return String(decoding: result, as: UTF8.self)
        }
    }

    /// Finds the first match at or after `start`, and returns the byte ranges of the whole match and of each group.
    ///
    /// The range is nil for a group that did not take part in the match. The result is nil if there is no match.
    private func firstMatch(
        in text: UnsafeBufferPointer<UInt8>,
        from start: Int,
        groupCount: Int
    ) -> [Range<Int>?]? {
        var bounds = [Int64](repeating: -1, count: 2 * (groupCount + 1))
        let count = Int32(groupCount + 1)
        let isFound = text.withMemoryRebound(to: CChar.self) {
            if let base = $0.baseAddress {
                engram_re2_search(engine, base, $0.count, start, &bounds, count)
            } else {
                engram_re2_search(engine, "", 0, start, &bounds, count)
            }
        }
        guard isFound else { return nil }
        return (0...groupCount).map { group in
            let begin = Int(bounds[2 * group])
            return begin < 0 ? nil : begin..<Int(bounds[2 * group + 1])
        }
    }

    private static func nextCharacter(
        after position: Int,
        in text: UnsafeBufferPointer<UInt8>
    ) -> Int {
        var next = position + 1
        while next < text.count, text[next] & 0xC0 == 0x80 { next += 1 }
        return next
    }
}
