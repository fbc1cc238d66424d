/// A test of one label's value.
///
/// An absent label has the empty value.
public struct LabelMatcher: Sendable, Hashable {
    /// The kind of comparison.
    public enum Operation: String, Sendable {
        case equal = "="
        case notEqual = "!="
        case matches = "=~"
        case notMatches = "!~"
    }

    public let name: String
    public let operation: Operation
    /// The text or regular expression to compare with.
    public let value: String
    private let expression: RegularExpression?
    private var shortcut: Shortcut?

    /// A check that can make it unnecessary to run the matcher's regular expression on a value.
    ///
    /// With `known`, the matcher looks the value up in a set. With `interruption`, the matcher rejects every value once
    /// the closure returns true.
    private indirect enum Shortcut {
        /// The hashes of the values that pass.
        case known(Set<Fingerprint>)
        case interruption(@Sendable () -> Bool)
    }

    /// - Throws: A ``RegularExpressionError`` if `operation` is `=~` or `!~` and `value` is not a valid regular
    ///   expression.
    public init(
        name: String,
        operation: Operation,
        value: String
    ) throws(RegularExpressionError) {
        self.name = name
        self.operation = operation
        self.value = value
        switch operation {
        case .equal, .notEqual: expression = nil
        case .matches, .notMatches: expression = try RegularExpression(value)
        }
    }

    /// Creates an equality (`=`) matcher, which needs no regular expression and so cannot throw.
    public init(name: String, equals value: String) {
        self.name = name
        self.value = value
        operation = .equal
        expression = nil
    }

    /// Whether a label with this value matches.
    public func matches(_ text: UnsafeBufferPointer<UInt8>) -> Bool {
        switch operation {
        case .equal: Self.equal(text, value) && !wasInterrupted
        case .notEqual: !Self.equal(text, value) && !wasInterrupted
        case .matches, .notMatches: passesExpression(text)
        }
    }

    public func matches(_ text: String) -> Bool {
        var text = text
        return text.withUTF8 { matches($0) }
    }

    /// The approximate size in bytes of the matcher's compiled regular expression; 0 if the matcher has none.
    package var programSize: Int { expression?.programSize ?? 0 }

    /// The approximate number of bytes that the matcher's regular expression may use during matching; 0 if the matcher
    /// has none.
    package var memorySize: Int { expression?.memorySize ?? 0 }

    /// Whether testing one value can take milliseconds.
    package var isCostly: Bool { expression?.needsEngine ?? false }

    /// Returns a fast matcher that looks values up in `passing` instead of testing them again.
    ///
    /// - Parameter passing: The ``hash(of:)`` of each value that is known to pass this matcher. The empty value is
    ///   added automatically if it matches.
    package func restricted(to passing: Set<Fingerprint>) -> LabelMatcher {
        var (matcher, passing) = (self, passing)
        if matchesEmpty { passing.insert(Self.hash(of: UnsafeBufferPointer(start: nil, count: 0))) }
        matcher.shortcut = .known(passing)
        return matcher
    }

    /// The 128-bit hash of a value.
    package static func hash(of value: UnsafeBufferPointer<UInt8>) -> Fingerprint {
        Fingerprint(seed: valueSeed, key: UnsafeRawBufferPointer(value))
    }

    /// Returns a matcher that stops testing values once the query has to end, so that every loop over values ends
    /// quickly.
    ///
    /// After the interruption the matcher rejects every value, and the caller must discard the values selected so far;
    /// see ``wasInterrupted``.
    ///
    /// - Parameter isOver: Returns whether the query has to end. Once it has returned true, it must keep returning
    ///   true.
    package func interruptible(by isOver: @escaping @Sendable () -> Bool) -> LabelMatcher {
        var matcher = self
        matcher.shortcut = .interruption(isOver)
        return matcher
    }

    /// Whether the matcher was interrupted, and so may have rejected values without testing them.
    package var wasInterrupted: Bool {
        if case .interruption(let isOver) = shortcut { isOver() } else { false }
    }

    /// Whether series without the label match.
    public var matchesEmpty: Bool { matches(UnsafeBufferPointer(start: nil, count: 0)) }

    /// All values that match, without duplicates, if they are known.
    ///
    /// They can be looked up in an index, which is faster than testing all values.
    public var literals: [String]? {
        switch operation {
        case .equal: [value]
        case .matches: expression?.literals
        case .notEqual, .notMatches: nil
        }
    }

    /// Bytes that every matching value begins with, for a search among sorted values; often empty.
    public var literalPrefix: [UInt8] {
        switch operation {
        case .equal: Array(value.utf8)
        case .matches: expression?.literalPrefix ?? []
        case .notEqual, .notMatches: []
        }
    }

    /// Whether the matcher is known to accept every series, including series that lack the label.
    public var matchesEverything: Bool {
        operation == .matches && expression?.matchesEverything ?? false
    }

    /// Compares strings by their UTF-8 bytes, not by Unicode equivalence.
    public static func == (left: LabelMatcher, right: LabelMatcher) -> Bool {
        left.operation == right.operation && left.name.utf8.elementsEqual(right.name.utf8)
            && left.value.utf8.elementsEqual(right.value.utf8)
    }

    public func hash(into hasher: inout Hasher) {
        for byte in name.utf8 { hasher.combine(byte) }
        hasher.combine(operation)
        for byte in value.utf8 { hasher.combine(byte) }
    }

    private static let valueSeed = TenantSeed(.anonymous)

    private func passesExpression(_ text: UnsafeBufferPointer<UInt8>) -> Bool {
        switch shortcut {
        case .known(let passing): passing.contains(Self.hash(of: text))
        case .interruption(let isOver) where isOver(): false
        case .interruption, nil: expression?.matches(text) == (operation == .matches)
        }
    }

    private static func equal(_ text: UnsafeBufferPointer<UInt8>, _ value: String) -> Bool {
        guard value.utf8.count == text.count else { return false }
        return value.utf8.withContiguousStorageIfAvailable { compareBytes(text, $0) == 0 }
            ?? text.elementsEqual(value.utf8)
    }
}

extension [LabelMatcher] {
    /// The maximum number of matchers in one selector.
    ///
    /// The limit bounds the work that an ingester does for each series while it holds a lock.
    private static var maximumCount: Int { 1000 }

    /// The error message for a selector that has more matchers than a read accepts; nil for any other selector.
    package var excessMessage: String? {
        guard count > Self.maximumCount else { return nil }
        let hasName = contains { $0.name == Labels.metricName && $0.operation == .equal }
        return "a selector has \(count) matchers\(hasName ? " including the metric name" : ""), "
            + "but the limit is \(Self.maximumCount); combine matchers into a regular expression"
    }

    /// If a selector has more matchers than this, all of them are made interruptible, even the cheap ones.
    ///
    /// Eight simple patterns take about a tenth of a second for 100,000 values.
    private static var maximumUninterruptedCount: Int { 8 }

    /// Makes the matchers of a selector interruptible if testing them can take long.
    ///
    /// That applies to each costly matcher, and to all matchers of a long selector, because their times add up. Other
    /// matchers stay as they are, so that usual selectors do not call `isOver` for each value.
    ///
    /// - Parameter isOver: See ``LabelMatcher/interruptible(by:)``.
    package func interruptibleIfSlow(by isOver: @escaping @Sendable () -> Bool) -> [LabelMatcher] {
        let isLong = count > Self.maximumUninterruptedCount
        return map { isLong || $0.isCostly ? $0.interruptible(by: isOver) : $0 }
    }
}

extension Sequence<LabelMatcher> {
    /// Whether a label set passes all matchers.
    public func allMatch(_ labels: Labels) -> Bool {
        allSatisfy { matcher in labels.withValue(of: matcher.name) { matcher.matches($0) } }
    }
}
