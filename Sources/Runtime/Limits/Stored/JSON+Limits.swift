internal import ConfigurationText
internal import JSONCoding

/// Values of limits as the overrides API accepts and stores them.
extension JSON {
    /// Parses JSON text and sorts the members of its objects, so that equal documents are equal values.
    init(parsing text: String) throws(JSONReader.Failure) {
        self = try JSONReader.read(Array(text.utf8), isLenient: true).sorted
    }

    /// The value as text that is valid YAML too.
    var storedText: String { text(escaping: StructuredValue.isUnsafe) }

    /// A scalar value in the syntax of the configuration; nil for null, arrays and objects.
    var word: String? {
        switch self {
        case .boolean, .integer, .number: text()
        case .string(let string): string
        case .null, .array, .object, .verbatim: nil
        }
    }

    /// The same JSON with every scalar turned into a string, so that a YAML parser does not interpret the scalars.
    ///
    /// The result is nil if the JSON is nested too deeply or contains a null.
    func quotingWords(depth: Int = 0) -> JSON? {
        guard depth <= StructuredValue.maximumDepth else { return nil }
        switch self {
        case .array(let values):
            let quoted = values.compactMap { $0.quotingWords(depth: depth + 1) }
            return quoted.count == values.count ? .array(quoted) : nil
        case .object(let members):
            let quoted = members.compactMap { member in
                member.value.quotingWords(depth: depth + 1).map { Member(member.name, $0) }
            }
            return quoted.count == members.count ? .object(quoted) : nil
        default: return word.map(JSON.string)
        }
    }
}
