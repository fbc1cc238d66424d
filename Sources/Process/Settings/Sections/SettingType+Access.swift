internal import AccessControl
internal import ConfigurationText

extension SettingType where Value == [String] {
    /// A comma-separated list of strings.
    static var texts: Self {
        Self("LIST", "a list, separated by commas, or nothing", .list) { text in
            text.split(separator: ",").map { String($0.drop { $0 == " " }) }
        } format: {
            $0.joined(separator: ",")
        }
    }

    /// The names of one or more claims in JSON Web Tokens.
    static var claims: Self {
        Self("CLAIMS", "claim names or paths such as realm.roles, separated by commas", .list) {
            text in
            let names = text.split(separator: ",").map { String($0.drop { $0 == " " }) }
            return names.isEmpty ? nil : names
        } format: {
            $0.joined(separator: ",")
        }
    }
}

extension SettingType where Value == [Scope] {
    static var scopes: Self {
        let words = SettingType<[String]>.list(of: Scope.allCases.map(\.rawValue))
        return Self(
            words.placeholder,
            words.expectation,
            words.form,
            parse: { text throws(ValueRefusal) in try words.parse(text).compactMap(Scope.init) },
            format: { words.format($0.map(\.rawValue)) }
        )
    }
}

extension SettingType where Value == [IPNetwork] {
    static var networks: Self {
        Self("NETWORKS", "addresses such as 127.0.0.6 and 10.0.0.0/8, separated by commas", .list) {
            text in
            let words = text.split(separator: ",").map { String($0.drop { $0 == " " }) }
            let networks = words.compactMap(IPNetwork.init)
            return networks.count == words.count ? networks : nil
        } format: {
            $0.map(\.description).joined(separator: ",")
        }
    }
}

extension SettingType where Value == [MeshRule] {
    static var meshRules: Self {
        Self(
            "RULES",
            "rules such as spiffe://cluster.local/ns/team-a/* team-a read write, separated by commas",
            .list,
            parse: { text throws(ValueRefusal) in
                var rules: [MeshRule] = []
                for word in text.split(separator: ",") {
                    do throws(MeshRule.Failure) {
                        rules.append(try MeshRule(String(word)))
                    } catch {
                        throw ValueRefusal(reason: "\(error)")
                    }
                }
                return rules
            },
            format: { $0.map(\.description).joined(separator: ",") }
        )
    }
}

extension SettingType where Value == String {
    /// Any text, including the empty text.
    static var text: Self { Self("TEXT", "a text, or nothing", read: { $0 }, format: { $0 }) }

    /// The name of a claim in JSON Web Tokens.
    static func claim(orEmpty: Bool) -> Self {
        Self(
            "CLAIM",
            "a claim name or a path such as realm.roles" + (orEmpty ? ", or nothing" : ""),
            read: { orEmpty || !$0.isEmpty ? $0 : nil },
            format: { $0 }
        )
    }

    /// The URL of a web page that contains `placeholder`, or the empty text.
    static func link(with placeholder: String) -> Self {
        Self("URL", "a URL with http or https that contains \(placeholder), or nothing") { text in
            let isWeb = text.hasPrefix("https://") || text.hasPrefix("http://")
            return text.isEmpty || isWeb && text.contains(placeholder) ? text : nil
        } format: {
            $0
        }
    }

    /// The name of a service in traces, with placeholders for the names of a workload.
    static var traceService: Self {
        Self("NAME", "a name that may contain {app}, {workload} and {namespace}") { text in
            let rest = ["{app}", "{workload}", "{namespace}"].reduce(text) {
                $0.replacing($1, with: "-")
            }
            return rest.isEmpty || rest.contains { "{}".contains($0) } ? nil : text
        } format: {
            $0
        }
    }

    /// A path, or a URL of a web server without a user name and a password.
    static var fileOrURL: Self {
        Self("FILE|URL", "a path, or a URL with http or https and without a password, or nothing") {
            text in
            guard let border = text.firstRange(of: "://") else { return text }
            let host = text[border.upperBound...].prefix { $0 != "/" }
            let isWeb = ["http", "https"].contains(text[..<border.lowerBound].lowercased())
            return isWeb && !host.isEmpty && !host.contains("@") ? text : nil
        } format: {
            $0
        }
    }
}
