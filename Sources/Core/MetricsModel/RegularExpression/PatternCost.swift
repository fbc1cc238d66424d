/// An estimate of what compiling a regular expression costs, made from its text alone.
///
/// RE2 limits the size of the compiled program, but not the memory and time that compiling takes. While compiling, RE2
/// keeps a copy of each Unicode class, expands counted repetitions, and needs quadratic time for a chain of optional
/// elements. The estimate is meaningless for an invalid pattern.
package struct PatternCost {
    /// The maximum size of the syntax tree in bytes.
    ///
    /// It is large enough for a list of alternatives that is as long as the longest allowed query.
    static let maximumTreeSize = 32 << 20
    /// The maximum number of optional elements in a row; `a{0,1000}` has 1000.
    ///
    /// A chain of the maximum length takes about 60 ms to compile.
    static let maximumChain = 4096

    /// A part of the pattern, with its repetitions expanded.
    private struct Part {
        var elementCount = 0.0
        var instructionCount = 0.0
        var optionalCount = 0.0
        /// The greatest number of optional elements on one path through the part.
        var chain = 0.0
    }

    /// A parenthesised group whose closing parenthesis has not been read yet.
    private struct Group {
        var alternatives = Part()
        var sequence = Part()
        /// The element that a repetition would apply to; it is not in `sequence` yet.
        var last = Part()
    }

    private static let nodeSize = 96
    private static let unicodeClassSize = 40 << 10
    private static let unicodeClassInstructions = 1500

    private var rest: ArraySlice<UInt8>
    private var outer: [Group] = []
    private var group = Group()
    /// The bytes of the syntax tree before repetitions are expanded.
    private var treeSize = 0
    private var whole = Part()

    package init(_ pattern: String) {
        rest = Array(pattern.utf8)[...]
        while let byte = rest.popFirst(), treeSize <= Self.maximumTreeSize { read(byte) }
        while !outer.isEmpty { closeGroup() }
        endAlternative()
        whole = group.alternatives
    }

    /// The approximate number of bytes that are in use while the pattern is compiled.
    package var compileSize: Int {
        expandedSize + min(Self.clamped(64 * whole.instructionCount), 24 << 20)
    }

    /// Whether the pattern is cheap enough to compile.
    ///
    /// The syntax tree must stay within ``maximumTreeSize``, and the optional elements must not take longer to compile
    /// than one chain of length ``maximumChain``. That time is estimated as the number of optional elements times the
    /// length of the longest chain.
    package var isAcceptable: Bool {
        expandedSize <= Self.maximumTreeSize
            && whole.optionalCount * whole.chain <= Double(Self.maximumChain * Self.maximumChain)
    }

    /// The bytes that RE2 may use for the program and for the states that it caches while it matches.
    ///
    /// The cache needs a limit because matching even a short pattern can produce enough states to fill any cache. The
    /// smaller the cache, the sooner RE2 falls back to a slower matching method.
    var memoryLimit: Int {
        let wanted = 384 << 10 + Self.clamped(3072 * whole.instructionCount)
        return min(wanted, Int(RegularExpression.maximumProgramSize))
    }

    /// The bytes of the syntax tree after repetitions are expanded.
    private var expandedSize: Int {
        treeSize + Self.clamped(8 * whole.elementCount + 200 * whole.optionalCount)
    }

    private mutating func read(_ byte: UInt8) {
        switch Unicode.Scalar(byte) {
        case "\\": readEscape()
        case "[": add(instructions: readClass(), size: 2 * Self.nodeSize)
        case ".": add(instructions: 10, size: Self.nodeSize)
        case "(":
            outer.append(group)
            group = Group()
            treeSize += Self.nodeSize
            // A question mark right after `(` introduces flags or a group name, and is not a repetition.
            if rest.first == UInt8(ascii: "?") { rest.removeFirst() }
        case ")": if !outer.isEmpty { closeGroup() }
        case "|":
            endAlternative()
            treeSize += Self.nodeSize
        case "*", "?": repeatLast(times: 1, optional: 1)
        case "+": repeatLast(times: 1, optional: 0)
        case "{": readCounts()
        case "^", "$": add(instructions: 1, size: Self.nodeSize)
        default: add(instructions: 1, size: 8)
        }
    }

    private mutating func readEscape() {
        guard rest.first == UInt8(ascii: "Q") else {
            return add(instructions: skipEscape(), size: 8)
        }
        while let byte = rest.popFirst() {
            if byte == UInt8(ascii: "\\"), rest.first == UInt8(ascii: "E") {
                rest.removeFirst()
                return
            }
            add(instructions: 1, size: 8)
        }
    }

    /// Skips the escape sequence that follows a backslash, and returns the estimated number of RE2 instructions for it.
    private mutating func skipEscape() -> Int {
        guard let letter = rest.popFirst().map({ Unicode.Scalar($0) }) else { return 0 }
        let isUnicodeClass = letter == "p" || letter == "P"
        if isUnicodeClass || letter == "x", rest.first == UInt8(ascii: "{") {
            rest = rest.drop { $0 != UInt8(ascii: "}") }.dropFirst()
        } else if isUnicodeClass {
            rest = rest.dropFirst()
        }
        guard isUnicodeClass else {
            guard letter.properties.isAlphabetic else { return 1 }
            treeSize += 2 * Self.nodeSize
            return 10
        }
        treeSize += Self.unicodeClassSize
        return Self.unicodeClassInstructions
    }

    /// Skips a character class, and returns the estimated number of RE2 instructions for it.
    private mutating func readClass() -> Int {
        var count = 10
        if rest.first == UInt8(ascii: "^") { rest.removeFirst() }
        if rest.first == UInt8(ascii: "]") { rest.removeFirst() }
        while let byte = rest.popFirst(), byte != UInt8(ascii: "]") {
            treeSize += 16
            count += byte == UInt8(ascii: "\\") ? skipEscape() : 1
            // The bracket at the end of `[:alpha:]` does not end the class.
            guard byte == UInt8(ascii: "["), rest.first == UInt8(ascii: ":"),
                let end = rest.prefix(12).firstIndex(of: UInt8(ascii: "]")),
                end - 1 > rest.startIndex, rest[end - 1] == UInt8(ascii: ":")
            else { continue }
            rest = rest[(end + 1)...]
        }
        return count
    }

    /// Reads `{n}`, `{n,}` or `{n,m}`; any other brace is a literal.
    private mutating func readCounts() {
        guard let end = rest.prefix(20).firstIndex(of: UInt8(ascii: "}")) else {
            return add(instructions: 1, size: 8)
        }
        let texts = rest[..<end].split(
            separator: UInt8(ascii: ","),
            omittingEmptySubsequences: false
        )
        let counts = texts.map { UInt32(String(decoding: $0, as: UTF8.self)).map(Double.init) }
        // Counts above 1000 are not expanded here, so that RE2 refuses them with its own, more specific error.
        guard counts.count <= 2, let least = counts[0], counts.allSatisfy({ $0 ?? 0 <= 1000 })
        else { return add(instructions: 1, size: 8) }
        rest = rest[(end + 1)...]
        guard let most = counts[counts.count - 1] else {
            return repeatLast(times: least, optional: 1)
        }
        repeatLast(times: most, optional: max(0, most - least))
    }

    private mutating func repeatLast(times: Double, optional: Double) {
        // A question mark right after a repetition only makes it lazy, and is not another repetition.
        if rest.first == UInt8(ascii: "?") { rest.removeFirst() }
        treeSize += 2 * Self.nodeSize
        let (last, times) = (group.last, max(1, times))
        group.last = Part(
            elementCount: last.elementCount * times,
            instructionCount: last.instructionCount * times + optional,
            optionalCount: last.optionalCount * times + optional,
            chain: last.chain * times + optional
        )
    }

    private mutating func add(instructions: Int, size: Int) {
        treeSize += size
        add(Part(elementCount: 1, instructionCount: Double(instructions)))
    }

    private mutating func add(_ part: Part) {
        group.sequence.elementCount += group.last.elementCount
        group.sequence.instructionCount += group.last.instructionCount
        group.sequence.optionalCount += group.last.optionalCount
        group.sequence.chain += group.last.chain
        group.last = part
    }

    private mutating func endAlternative() {
        add(Part())
        group.alternatives.elementCount += group.sequence.elementCount
        group.alternatives.instructionCount += group.sequence.instructionCount
        group.alternatives.optionalCount += group.sequence.optionalCount
        group.alternatives.chain = max(group.alternatives.chain, group.sequence.chain)
        group.sequence = Part()
    }

    private mutating func closeGroup() {
        endAlternative()
        let closed = group.alternatives
        group = outer.removeLast()
        add(closed)
    }

    /// Converts a count with saturation, because nested repetitions can multiply it beyond the range of `Int`.
    private static func clamped(_ count: Double) -> Int { count < 0x1p40 ? Int(count) : 1 << 40 }
}
