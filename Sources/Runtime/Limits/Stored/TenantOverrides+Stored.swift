internal import ClusterInterface
internal import ConfigurationText
internal import JSONCoding

/// Reading and editing of the limits that the overrides API keeps in the store.
extension TenantOverrides {
    /// A change of a tenant's limits by the overrides API.
    package enum Edit: Sendable, Equatable {
        /// Sets the limits that a JSON object lists, removes those whose value is null, and leaves all other limits
        /// unchanged.
        case merge(json: String)
        /// Removes every limit that may be changed.
        case removeAll
        /// Restores the limits of an earlier document.
        case restore(OverridesDocument)
    }

    /// Puts the limits in a tenant's stored JSON document in force.
    ///
    /// Unknown limits, which a newer version of Engram may have written, are ignored, and so are invalid values.
    ///
    /// - Returns: One message for each ignored limit. If the whole document is malformed, the result is a single
    ///   message, and the limits stay as they were.
    package mutating func setStored(
        _ json: String,
        version: Int64,
        of tenant: String
    ) -> [String] {
        let document: OverridesDocument
        do throws(OverridesRefusal) {
            document = try OverridesDocument(json: json)
        } catch {
            // Record the version even though the document is malformed, because the next edit is based on this version.
            setStored(Stored(version: version, texts: stored[tenant]?.texts ?? [:]), of: tenant)
            return [error.description]
        }
        var texts: [String: String] = [:]
        var ignored: [String] = []
        for (name, value) in document.values.sorted(by: { $0.key < $1.key }) {
            do throws(OverridesRefusal) {
                let key = try Self.key(named: name)
                texts[key.name] = try text(of: value, for: key, named: name)
            } catch {
                ignored.append(error.description)
            }
        }
        setStored(Stored(version: version, texts: texts), of: tenant)
        return ignored
    }

    /// Removes a tenant's stored overrides from memory.
    package mutating func removeStored(of tenant: String) { setStored(nil, of: tenant) }

    /// The tenants that have overrides in the store.
    package var storedTenants: [String] { Array(stored.keys) }

    /// Computes the document to store for a tenant after an edit.
    ///
    /// - Parameters:
    ///   - current: The document that the store has.
    ///   - isOperator: Whether every limit may be changed, and not only those that the file allows. Hard limits apply
    ///     to operators too.
    /// - Throws: An error that names the limit, the refused value and the accepted values. Nothing is changed then.
    package func document(
        of tenant: String,
        after edit: Edit,
        of current: OverridesDocument,
        isOperator: Bool = false
    ) throws(OverridesRefusal) -> OverridesDocument {
        var result = current
        switch edit {
        case .removeAll:
            result.values = result.values.filter { !isOperator && !isAllowed($0.key) }
        case .merge(let json):
            let changes = try OverridesDocument(json: json)
            try merge(changes, into: &result, of: tenant)
            try requireAllowed(changes.values.keys.sorted(), isOperator)
        case .restore(let earlier):
            let names = earlier.changes(from: current).map(\.name)
            try requireAllowed(names, isOperator)
            for name in names where earlier.values[name] == nil { result.values[name] = nil }
            var changed = OverridesDocument()
            for name in names { changed.values[name] = earlier.values[name] }
            try merge(changed, into: &result, of: tenant)
        }
        let size = result.json.utf8.count
        guard size <= OverridesDocument.maximumSize else {
            throw OverridesRefusal(
                "the tenant's limits would have \(size) bytes as JSON, limit "
                    + "\(OverridesDocument.maximumSize)"
            )
        }
        return result
    }

    private func merge(
        _ changes: OverridesDocument,
        into document: inout OverridesDocument,
        of tenant: String
    ) throws(OverridesRefusal) {
        var seen: Set<String> = []
        for (name, value) in changes.values.sorted(by: { $0.key < $1.key }) {
            let key = try Self.key(named: name)
            guard seen.insert(key.name).inserted else {
                throw OverridesRefusal("limit \(name) is set again under another of its names")
            }
            for spelling in key.definition.names { document.values[spelling] = nil }
            if case .null = value { continue }
            let text = try text(of: value, for: key, named: name)
            if let greatest = policy.exceeded(by: text, key, of: tenant) {
                let isUnlimited = text == "0" && key.definition.isUnlimitedAtZero
                throw OverridesRefusal(
                    "limit \(name) exceeds hard limit: \(isUnlimited ? "0 (no limit)" : text) > "
                        + greatest
                )
            }
            document.values[key.definition.externalName] = try Self.json(of: text, key, name)
        }
    }

    private func requireAllowed(
        _ names: [String],
        _ isOperator: Bool
    ) throws(OverridesRefusal) {
        let refused = names.filter { !isOperator && !isAllowed($0) }
        guard refused.isEmpty else {
            throw OverridesRefusal(
                "the following limits cannot be modified via the overrides API: "
                    + refused.map(Self.short).joined(separator: ", ")
                    + "; apiAllowedLimits in the overrides file lists those that can"
            )
        }
    }

    /// Whether the overrides file lets the API change a limit.
    package func isAllowed(_ name: String) -> Bool {
        LimitKey.named(name).map { policy.allowed.contains($0.name) } ?? false
    }

    private static func key(named name: String) throws(OverridesRefusal) -> LimitKey {
        guard let key = LimitKey.named(name) else {
            if let unused = UnusedLimit.named(name) {
                throw OverridesRefusal("limit \(name) has no effect here: \(unused.reason)")
            }
            let suggestion = Suggestion.closest(to: name, among: LimitKey.spellings)
            throw OverridesRefusal(
                "unknown limit \(short(name))" + (suggestion.map { "; did you mean \($0)?" } ?? "")
            )
        }
        return key
    }

    /// Validates a value, and returns it in the syntax of the configuration.
    private func text(
        of value: JSON,
        for key: LimitKey,
        named name: String
    ) throws(OverridesRefusal) -> String {
        var reason = "expected \(key.property.expectation)"
        if let text = Self.text(of: value, form: key.property.form) {
            var limits = defaults
            do throws(ValueRefusal) {
                try key.property.assign(text, &limits)
                return key.property.text(limits)
            } catch {
                reason = error.reason
            }
        }
        throw OverridesRefusal(
            "limit \(name): \(Self.short(value.storedText)) is refused: \(reason)"
        )
    }

    /// Converts a JSON value to the syntax of the configuration; nil if the value does not fit `form`.
    private static func text(of value: JSON, form: ValueForm) -> String? {
        switch value {
        case .array(let values):
            if form == .structure { return value.quotingWords()?.storedText }
            let words = values.compactMap(\.word)
            return form == .list && words.count == values.count
                ? words.joined(separator: ",") : nil
        case .object: return form == .structure ? value.quotingWords()?.storedText : nil
        // Refuse a structure sent as a string: it would be parsed as untrusted YAML, with risks such as aliases.
        default: return form == .structure ? nil : value.word
        }
    }

    /// Converts a validated value to the JSON that is stored.
    private static func json(
        of text: String,
        _ key: LimitKey,
        _ name: String
    ) throws(OverridesRefusal) -> JSON {
        switch value(of: key, text) {
        case .number(let number): return .integer(Int64(number))
        case .boolean(let flag): return .boolean(flag)
        case .text(let text): return .string(text)
        case .list(let words): return .array(words.map(JSON.string))
        case .json(let text):
            do {
                return try JSON(parsing: text)
            } catch {
                throw OverridesRefusal("limit \(name): \(short(text)) cannot be written as JSON")
            }
        }
    }
}
