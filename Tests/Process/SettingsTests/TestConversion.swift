@testable import ConfigurationText
@testable import Settings

extension CortexConversion {
    /// Converts a configuration, which is the file `a`, and a runtime configuration, which is the file `b`.
    init(
        _ text: String,
        overrides: String? = nil,
        from origin: Origin = .cortex
    ) throws(ConfigurationError) {
        try self.init(
            of: File(path: "a", bytes: Array(text.utf8)),
            overrides: overrides.map { File(path: "b", bytes: Array($0.utf8)) },
            from: origin,
            overridesPath: "/o.yaml"
        )
    }

    /// The value of a key in the converted configuration, without surrounding quotes; nil if the key is not there.
    subscript(key: String) -> String? {
        let names = key.split(separator: ".")
        let start = "  \(names[1]): "
        let section = configuration.split(separator: "\n").drop { $0 != "\(names[0]):" }
            .dropFirst().prefix { $0.hasPrefix(" ") }
        guard let value = section.first(where: { $0.hasPrefix(start) })?.dropFirst(start.count)
        else { return nil }
        return String(value.hasPrefix("\"") ? value.dropFirst().dropLast() : value)
    }
}
