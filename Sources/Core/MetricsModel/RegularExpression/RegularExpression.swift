internal import CRE2

/// A regular expression in RE2 syntax that must match a whole label value.
///
/// `.` also matches newlines. Groups may be named `(?<name>…)` or `(?P<name>…)`.
///
/// Matching takes time linear in the length of the value. Expressions that consist of literals, alternatives, `.*` and
/// `.+` are matched without RE2 (``PatternShortcut``). In these expressions `.` also matches bytes that are invalid
/// UTF-8, as it does in Go; RE2 itself matches only valid UTF-8.
public final class RegularExpression: Sendable {
    public let pattern: String
    private let shortcut: PatternShortcut?
    /// See ``PatternCost/memoryLimit``.
    private let memoryLimit: Int
    /// The compiled RE2 object.
    ///
    /// `nonisolated(unsafe)` is safe, because the object is immutable after `init`, and RE2 allows matching on any
    /// number of threads.
    nonisolated(unsafe) let engine: OpaquePointer

    /// The maximum size of a compiled program in bytes.
    ///
    /// RE2 refuses patterns that need more.
    public static let maximumProgramSize: Int64 = 8 << 20

    public init(_ pattern: String) throws(RegularExpressionError) {
        self.pattern = pattern
        let cost = PatternCost(pattern)
        guard cost.isAcceptable else {
            throw RegularExpressionError(code: .patternTooLarge, argument: pattern)
        }
        memoryLimit = cost.memoryLimit
        var text = GroupNames.lengthened(pattern)
        let engine = text.withUTF8 { bytes in
            bytes.withMemoryRebound(to: CChar.self) {
                engram_re2_new($0.baseAddress, $0.count, Int64(cost.memoryLimit))
            }
        }
        guard let engine else {
            throw RegularExpressionError(code: .internalError, argument: pattern)
        }
        let code = engram_re2_error_code(engine)
        guard code == 0 else {
            var size = 0
            let start = engram_re2_error_argument(engine, &size)
            let argument = start.map { start in
                start.withMemoryRebound(to: UInt8.self, capacity: size) {
                    String(decoding: UnsafeBufferPointer(start: $0, count: size), as: UTF8.self)
                }
            }
            engram_re2_free(engine)
            throw RegularExpressionError(
                code: RegularExpressionError.Code(rawValue: code) ?? .internalError,
                argument: GroupNames.original(argument ?? "", of: pattern)
            )
        }
        self.engine = engine
        shortcut = PatternShortcut(pattern)
    }

    deinit { engram_re2_free(engine) }

    /// Whether matching needs RE2, which can take milliseconds for each value.
    package var needsEngine: Bool { shortcut == nil }

    /// The approximate number of bytes that the expression may take, with the states that RE2 caches while it matches.
    package var memorySize: Int { programSize + (needsEngine ? memoryLimit / 3 : 0) }

    public func matches(_ text: UnsafeBufferPointer<UInt8>) -> Bool {
        shortcut?.matches(text) ?? engineMatches(text)
    }

    public func matches(_ text: String) -> Bool {
        var text = text
        return text.withUTF8 { matches($0) }
    }

    /// Matches with RE2 even if there is a ``PatternShortcut``.
    ///
    /// ``matches(_:)-(UnsafeBufferPointer<UInt8>)`` must give the same result.
    package func engineMatches(_ text: UnsafeBufferPointer<UInt8>) -> Bool {
        guard let base = text.baseAddress else { return engram_re2_full_match(engine, "", 0) }
        return base.withMemoryRebound(to: CChar.self, capacity: text.count) {
            engram_re2_full_match(engine, $0, text.count)
        }
    }

    /// All texts that match, sorted by bytes and without duplicates, if the expression consists only of
    /// alternative literals that are case-sensitive.
    public var literals: [String]? { shortcut?.literals }

    /// Bytes that every matching text begins with; empty if there are none or they are not known.
    public var literalPrefix: [UInt8] { shortcut?.literalPrefix ?? [] }

    /// Whether the expression is known to match every text.
    public var matchesEverything: Bool { shortcut?.matchesEverything ?? false }

    /// The number of capturing groups, without the whole match.
    public var groupCount: Int { Int(engram_re2_group_count(engine)) }

    /// The number of a named group.
    public func groupIndex(named name: String) -> Int? {
        var name = name
        let index = name.withUTF8 { bytes in
            bytes.withMemoryRebound(to: CChar.self) {
                engram_re2_named_group(engine, $0.baseAddress, $0.count)
            }
        }
        return index < 0 ? nil : Int(index)
    }

    /// Matches the whole text and returns the text of each group; nil if the text does not match.
    ///
    /// Group 0 is the whole text. An element is nil if its group did not take part in the match.
    public func captures(in text: String) -> [String?]? {
        let count = groupCount + 1
        var bounds = [Int64](repeating: -1, count: 2 * count)
        var text = text
        return text.withUTF8 { bytes -> [String?]? in
            let matched = bytes.withMemoryRebound(to: CChar.self) {
                if let base = $0.baseAddress {
                    engram_re2_captures(engine, base, $0.count, &bounds, Int32(count))
                } else {
                    engram_re2_captures(engine, "", 0, &bounds, Int32(count))
                }
            }
            guard matched else { return nil }
            return (0..<count).map { group in
                let begin = Int(bounds[2 * group])
                let end = Int(bounds[2 * group + 1])
                return begin < 0
                    ? nil
                    : String(
                        decoding: UnsafeBufferPointer(rebasing: bytes[begin..<end]),
                        as: UTF8.self
                    )
            }
        }
    }
}
