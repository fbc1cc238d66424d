import CLibpq

/// One of the servers that a URL names, with all other options of the URL.
struct ServerAddress: Sendable {
    /// Options of libpq; a later one overrides an earlier one of the same name.
    let options: [(name: String, value: String)]

    /// The libpq options whose value is a comma-separated list with one entry for each server.
    private static let lists = ["host", "hostaddr", "port"]

    /// The servers that a URL lists, in order; nil if libpq cannot parse the URL.
    ///
    /// If environment variables or a libpq service file name the servers, the result is a single ``ServerAddress`` for
    /// all of them, and libpq chooses among the servers.
    static func all(in url: String) -> [ServerAddress]? {
        guard let options = parse(url) else { return nil }
        let lists = options.filter { Self.lists.contains($0.name) }.map { name, value in
            (name: name, values: value.split(separator: ",", omittingEmptySubsequences: false))
        }
        let count = lists.filter { $0.name != "port" }.map(\.values.count).max() ?? 1
        // If the lists differ in length, leave it to libpq to report the error.
        guard count > 1,
            lists.allSatisfy({
                $0.values.count == count || $0.name == "port" && $0.values.count == 1
            })
        else { return [ServerAddress(options: options)] }
        let common = options.filter { !Self.lists.contains($0.name) }
        return (0..<count).map { index in
            ServerAddress(
                options: common
                    + lists.map { ($0.name, String($0.values[min(index, $0.values.count - 1)])) }
            )
        }
    }

    /// The options with the current user and password.
    func options(with settings: PostgresSettings) throws -> [(name: String, value: String)] {
        let (url, password) = try settings.credentials()
        var options = options
        if let url {
            guard let current = Self.parse(url) else { throw PostgresURLError() }
            options += current.filter { $0.name == "user" || $0.name == "password" }
        }
        if let password { options.append(("password", password)) }
        return options
    }

    /// Host and port, for messages.
    var name: String {
        let host = value("host") ?? value("hostaddr") ?? "the server"
        return value("port").map { "\(host):\($0)" } ?? host
    }

    /// Whether the URL's `target_session_attrs` allows a server that does not accept writes.
    var allowsStandby: Bool {
        !["read-write", "primary"].contains(value("target_session_attrs") ?? "read-write")
    }

    private func value(_ name: String) -> String? {
        options.last { $0.name == name && !$0.value.isEmpty }?.value
    }

    private static func parse(_ url: String) -> [(name: String, value: String)]? {
        guard let first = PQconninfoParse(url, nil) else { return nil }
        defer { PQconninfoFree(first) }
        var options: [(name: String, value: String)] = []
        var option = first
        while let name = option.pointee.keyword {
            if let value = option.pointee.val {
                options.append((String(cString: name), String(cString: value)))
            }
            option += 1
        }
        return options
    }
}
