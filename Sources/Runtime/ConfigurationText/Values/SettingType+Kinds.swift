internal import ClusterInterface

extension SettingType where Value == Int {
    package static func integer(_ range: ClosedRange<Int>) -> Self {
        Self(
            "NUMBER",
            "a whole number from \(range.lowerBound) to \(range.upperBound)",
            .number,
            read: { WholeNumber.parse($0).flatMap { range.contains($0) ? $0 : nil } },
            format: { "\($0)" }
        )
    }
}

extension SettingType where Value == Bool {
    package static var boolean: Self {
        Self(
            "BOOL",
            "true or false",
            .boolean,
            read: { Bool($0.lowercased()) },
            format: { "\($0)" }
        )
    }

    /// A Boolean that is written as one of two words.
    package static func choice(whenFalse: String, whenTrue: String) -> Self {
        Self(
            "\(whenFalse)|\(whenTrue)",
            "one of \(whenFalse), \(whenTrue)",
            read: { [whenFalse: false, whenTrue: true][$0.lowercased()] },
            format: { $0 ? whenTrue : whenFalse }
        )
    }
}

extension SettingType where Value == Duration {
    package static func duration(_ range: ClosedRange<Duration>) -> Self {
        let bounds = [range.lowerBound, range.upperBound].map(ConfigurationDuration.format)
        return Self(
            "DURATION",
            "a duration from \(bounds[0]) to \(bounds[1])",
            .duration,
            read: { ConfigurationDuration.parse($0).flatMap { range.contains($0) ? $0 : nil } },
            format: { ConfigurationDuration.format($0) }
        )
    }
}

extension SettingType where Value == Int64 {
    /// A duration whose parsed value is a number of milliseconds.
    package static func milliseconds(_ range: ClosedRange<Duration>) -> Self {
        let type = SettingType<Duration>.duration(range)
        return Self(
            type.placeholder,
            type.expectation,
            type.form,
            parse: { text throws(ValueRefusal) in try type.parse(text).milliseconds },
            format: { type.format(.milliseconds($0)) }
        )
    }
}

extension SettingType where Value == Int {
    /// A size that may be written with a unit, but is always formatted as a plain number of bytes.
    package static func bytes(_ range: ClosedRange<Int>) -> Self {
        Self(
            "SIZE",
            "a size such as 4GiB, from \(ByteCount(bytes: range.lowerBound)) to \(ByteCount(bytes: range.upperBound))",
            .number,
            read: { text in
                (WholeNumber.parse(text) ?? ByteCount(text)?.bytes).flatMap {
                    range.contains($0) ? $0 : nil
                }
            },
            format: { "\($0)" }
        )
    }

    /// A size that is parsed to a number of bytes, and formatted with a unit.
    package static func byteCount(_ range: ClosedRange<ByteCount>) -> Self {
        Self(
            "SIZE",
            "a size from \(range.lowerBound) to \(range.upperBound)",
            .size,
            read: { ByteCount($0).flatMap { range.contains($0) ? $0.bytes : nil } },
            format: { "\(ByteCount(bytes: $0))" }
        )
    }
}

extension SettingType where Value == NetworkAddress {
    package static var address: Self {
        Self(
            "ADDRESS",
            "an address such as 127.0.0.1:9009 or [::1]:9009",
            read: { NetworkAddress($0) },
            format: { "\($0)" }
        )
    }
}

extension SettingType where Value == NetworkAddress? {
    package static var optionalAddress: Self {
        Self(
            "ADDRESS",
            "an address such as 10.0.0.7:9021",
            read: { NetworkAddress($0).map(Optional.some) },
            format: { $0.map { "\($0)" } ?? "" }
        )
    }
}

extension SettingType where Value == StoreURL {
    /// The URL of the store; its formatted value has passwords masked, because it is shown to users.
    package static var storeURL: Self {
        Self(
            "URL",
            "sqlite:PATH or postgres://user:password@host:port/database",
            read: { StoreURL($0) },
            format: { "\($0)" }
        )
    }
}

extension SettingType where Value == String {
    /// A file system path.
    package static var path: Self {
        Self("PATH", "a path", read: { $0.isEmpty ? nil : $0 }, format: { $0 })
    }

    /// A file system path, or an empty value.
    package static var optionalPath: Self {
        Self("PATH", "a path, or nothing", read: { $0 }, format: { $0 })
    }

    /// Up to 128 bytes of letters, digits, dot, hyphen and underscore.
    package static func name(orEmpty: Bool) -> Self {
        let expectation = "up to 128 letters, digits, dots, hyphens and underscores"
        return Self("NAME", orEmpty ? expectation + ", or nothing" : expectation) { text in
            guard orEmpty || !text.isEmpty, text.utf8.count <= 128 else { return nil }
            return text.utf8.allSatisfy { $0.isLetterOrDigit || "._-".utf8.contains($0) }
                ? text : nil
        } format: {
            $0
        }
    }

    /// A label name other than `__name__`.
    package static var labelName: Self {
        Self("LABEL", "the name of a label, up to 1024 bytes, other than __name__") { text in
            guard (1...1024).contains(text.utf8.count), text != "__name__" else { return nil }
            return text.utf8.contains(0) ? nil : text
        } format: {
            $0
        }
    }

    /// Names that no tenant may have.
    private static let reservedTenants: Set = [".", "..", "__markers__", "user-index.json.gz"]

    /// A tenant name that is valid in the `X-Scope-OrgID` header.
    package static var tenant: Self {
        Self("TENANT", "1 to 150 letters, digits and characters of !-_.*'()") { text in
            guard (1...150).contains(text.utf8.count), !reservedTenants.contains(text) else {
                return nil
            }
            return text.utf8.allSatisfy { $0.isLetterOrDigit || "!-_.*'()".utf8.contains($0) }
                ? text : nil
        } format: {
            $0
        }
    }
}

extension SettingType where Value == [String] {
    /// A comma-separated list of distinct words, each one of `allowed`.
    package static func list(of allowed: [String]) -> Self {
        let expectation = "a list, separated by commas, of " + allowed.joined(separator: ", ")
        return Self("LIST", expectation, .list) { text in
            guard !text.isEmpty else { return [] }
            let words = text.split(separator: ",", omittingEmptySubsequences: false)
                .map { $0.drop { $0 == " " }.lowercased() }
            guard words.allSatisfy(allowed.contains), Set(words).count == words.count else {
                return nil
            }
            return words
        } format: {
            $0.joined(separator: ",")
        }
    }

    /// One of `allowed` in any letter case, or an empty value.
    package static func word(of allowed: [String]) -> Self {
        Self("NAME", "one of " + allowed.joined(separator: ", ")) { text in
            text.isEmpty ? [] : allowed.first { $0.lowercased() == text.lowercased() }.map { [$0] }
        } format: {
            $0.joined()
        }
    }

    /// A comma-separated list of arbitrary names; surrounding spaces and empty entries are ignored.
    package static var names: Self {
        Self("LIST", "a list of up to 1000 names, separated by commas", .list) { text in
            let names = text.split(separator: ",").compactMap { part -> String? in
                guard let last = part.lastIndex(where: { !$0.isWhitespace }) else { return nil }
                return String(part[...last].drop(while: \.isWhitespace))
            }
            return names.count <= 1000 ? names : nil
        } format: {
            $0.joined(separator: ",")
        }
    }

    /// A comma-separated list of web origins in lower case, as browsers send them.
    package static var origins: Self {
        Self(
            "ORIGINS",
            "*, or origins such as https://grafana.example, separated by commas",
            .list
        ) { text in
            let origins = text.split(separator: ",")
                .map { String($0.drop { $0 == " " }).lowercased() }
            return origins.allSatisfy { $0 == "*" || isOrigin($0) } ? origins : nil
        } format: {
            $0.joined(separator: ",")
        }
    }

    /// Host names, in lower case.
    package static var hostNames: Self {
        Self(
            "NAMES",
            "names such as metrics.example or *.example, or *, separated by commas",
            .list
        ) { text in
            let names = text.split(separator: ",")
                .map { $0.trimmingPrefix { $0 == " " }.lowercased() }
            return names.allSatisfy { $0 == "*" || isHostName($0) } ? names : nil
        } format: {
            $0.joined(separator: ",")
        }
    }

    /// Whether a text is a host name without a port, optionally with `*.` in front.
    private static func isHostName(_ text: String) -> Bool {
        let name = text.hasPrefix("*.") ? text.dropFirst(2) : text[...]
        return !name.isEmpty
            && name.utf8.allSatisfy { $0.isLetterOrDigit || ".-_".utf8.contains($0) }
    }

    /// Whether a text is a scheme, a host and maybe a port, without a path.
    private static func isOrigin(_ text: String) -> Bool {
        guard let border = text.firstRange(of: "://") else { return false }
        let host = text[border.upperBound...]
        return ["http", "https"].contains(text[..<border.lowerBound]) && !host.isEmpty
            && host.utf8.allSatisfy { $0.isLetterOrDigit || ".-:[]".utf8.contains($0) }
    }
}

extension SettingType where Value == String {
    /// A URL with the scheme `http` or `https`, or an empty value.
    package static var optionalURL: Self {
        Self("URL", "a URL such as https://grafana.example, or nothing") { text in
            text.isEmpty || text.isWebURL ? text : nil
        } format: {
            $0
        }
    }
}

extension String {
    /// Whether the string is an `http` or `https` URL with a host.
    fileprivate var isWebURL: Bool {
        guard let border = firstRange(of: "://"),
            ["http", "https"].contains(self[..<border.lowerBound].lowercased())
        else { return false }
        return self[border.upperBound...].first.map { !"/?#".contains($0) } ?? false
            && !contains(where: \.isWhitespace)
    }
}

extension SettingType where Value: RawRepresentable & CaseIterable, Value.RawValue == String {
    /// One of the words of an enumeration.
    package static var choice: Self {
        let words = Value.allCases.map(\.rawValue)
        return Self(
            words.joined(separator: "|"),
            "one of " + words.joined(separator: ", "),
            read: { text in
                Value.allCases.first { $0.rawValue.lowercased() == text.lowercased() }
            },
            format: { $0.rawValue }
        )
    }
}

extension UInt8 {
    fileprivate var isLetterOrDigit: Bool {
        switch self {
        case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
            UInt8(ascii: "0")...UInt8(ascii: "9"):
            true
        default: false
        }
    }
}
