internal import Foundation
internal import MetricsModel
internal import PromQL
internal import Ruling
internal import YAMLCoding

/// The fields of one YAML mapping in a rule test file; a null field is treated as not set.
struct TestFields {
    private let node: YAMLNode
    /// A phrase that names the mapping in error messages, such as `a test`.
    private let subject: String

    /// - Parameter known: The allowed field names. Any other name is refused, because a check under a misspelled name
    ///   would pass without being run.
    init(_ node: YAMLNode, _ subject: String, _ known: Set<ByteString>) throws(RuleFileError) {
        guard let entries = node.isNull ? [] : node.mapping else {
            throw RuleFileError("\(subject) must be a mapping", at: node.position)
        }
        if let unknown = entries.first(where: { !known.contains($0.key) }) {
            let name = QuotedText.quote(MessageLimits.excerpt(unknown.name))
            throw RuleFileError("\(subject) has no field \(name)", at: unknown.position)
        }
        self.node = node
        self.subject = subject
    }

    static func text(_ node: YAMLNode) throws(RuleFileError) -> String {
        guard let text = node.text else {
            throw RuleFileError("expected a text, not a list or a mapping", at: node.position)
        }
        return text
    }

    func text(_ name: ByteString) throws(RuleFileError) -> String? {
        try value(name).map(Self.text)
    }

    func requiredText(_ name: ByteString) throws(RuleFileError) -> String {
        guard let text = try text(name) else {
            throw RuleFileError("\(subject) has no \(name)", at: node.position)
        }
        return text
    }

    func number(_ name: ByteString) throws(RuleFileError) -> Double? {
        guard let value = value(name) else { return nil }
        guard let number = value.number else {
            throw RuleFileError("\(name) must be a number", at: value.position)
        }
        return number
    }

    /// A duration such as `1h30m`, in milliseconds.
    func duration(_ name: ByteString) throws(RuleFileError) -> Int64? {
        guard let value = value(name) else { return nil }
        let text = try Self.text(value)
        do throws(DurationTextError) {
            return text == "0" ? 0 : try DurationText.nanoseconds(text) / 1_000_000
        } catch {
            throw RuleFileError("\(name): \(error)", at: value.position)
        }
    }

    /// Reads a field with Unix seconds or an RFC 3339 time, and returns milliseconds since the Unix epoch.
    ///
    /// The time must be before the year 10000.
    func time(_ name: ByteString) throws(RuleFileError) -> Int64? {
        guard let value = value(name) else { return nil }
        let date = try? Date(try Self.text(value), strategy: .iso8601)
        guard let seconds = value.number ?? date?.timeIntervalSince1970,
            seconds.magnitude < 253_402_300_800
        else {
            throw RuleFileError(
                "\(name) must be seconds since 1970 or a time in RFC 3339",
                at: value.position
            )
        }
        return Int64((seconds * 1000).rounded())
    }

    func list<Element>(
        _ name: ByteString,
        _ read: (YAMLNode) throws(RuleFileError) -> Element
    ) throws(RuleFileError) -> [Element] {
        guard let value = value(name) else { return [] }
        guard let elements = value.sequence else {
            throw RuleFileError("\(name) must be a list", at: value.position)
        }
        return try elements.map(read)
    }

    /// Reads a field that maps names to strings, such as labels or annotations.
    func texts(_ name: ByteString) throws(RuleFileError) -> [ByteString: String] {
        guard let value = value(name) else { return [:] }
        guard let entries = value.mapping else {
            throw RuleFileError("\(name) must be a mapping", at: value.position)
        }
        var texts: [ByteString: String] = [:]
        for entry in entries { texts[entry.key] = try Self.text(entry.value) }
        return texts
    }

    private func value(_ name: ByteString) -> YAMLNode? {
        node[name].flatMap { $0.isNull ? nil : $0 }
    }
}
