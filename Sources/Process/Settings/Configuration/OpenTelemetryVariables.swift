internal import ConfigurationText
internal import TraceSending

/// Uses OpenTelemetry's environment variables to fill in the `tracing.*` keys that have no value yet.
///
/// Platforms set these variables for all programs alike. So a value that Engram cannot use is a warning, not an error.
struct OpenTelemetryVariables {
    private(set) var settings: ServiceSettings
    /// The source of the value of each key that was set.
    private(set) var sources: [String: ValueSource]
    private(set) var warnings: [ConfigurationWarning] = []
    private let environment: [String: String]

    private typealias Variable = (name: String, value: String)

    init(
        _ environment: [String: String],
        _ settings: ServiceSettings,
        _ sources: [String: ValueSource]
    ) {
        self.environment = environment
        self.settings = settings
        self.sources = sources
        guard variable("OTEL_SDK_DISABLED")?.value.lowercased() != "true" else { return }
        if sources["tracing.endpoint"] == nil { readReceiver() }
        guard self.settings.tracing.endpoint != nil else { return }
        readRequests()
        set("tracing.serviceName", from: variable("OTEL_SERVICE_NAME"))
        set("tracing.attributes", from: variable("OTEL_RESOURCE_ATTRIBUTES"))
        readSampler()
        checkPropagators()
    }

    private mutating func checkPropagators() {
        guard let found = variable("OTEL_PROPAGATORS") else { return }
        let names = found.value.lowercased().split { $0 == "," || $0 == " " }
        let usual: [Substring] = ["tracecontext", "b3", "b3multi", "baggage"]
        guard let other = names.first(where: { !usual.contains($0) }) else { return }
        warn(
            "tracing.endpoint",
            found,
            "\(other) is not supported; traceparent and B3 are always read"
        )
    }

    private mutating func readReceiver() {
        let (otlp, zipkin) = (otlpVariable("ENDPOINT"), variable("OTEL_EXPORTER_ZIPKIN_ENDPOINT"))
        let exporter = variable("OTEL_TRACES_EXPORTER")
        if let exporter {
            guard let format = format(of: exporter) else { return }
            set("tracing.format", from: exporter, to: format.rawValue)
        } else if otlp == nil {
            set("tracing.format", from: zipkin, to: TraceFormat.zipkin.rawValue)
        }
        let format = settings.tracing.format
        let given = format == .otlp ? otlp : zipkin
        guard let origin = given ?? exporter, format == .zipkin || speaksHTTP() else { return }
        var url = given?.value ?? "http://localhost:\(format == .otlp ? 4318 : 9411)"
        let base = url.prefix { $0 != "?" }
        let hasPath = base.split(separator: "/", omittingEmptySubsequences: false).count > 3
        if origin.name == "OTEL_EXPORTER_OTLP_ENDPOINT" {
            // The general endpoint is the base URL for traces, metrics and logs, so append the path for traces.
            url = base.dropLast(base.hasSuffix("/") ? 1 : 0) + format.path + url[base.endIndex...]
        } else if origin.name == "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT", !hasPath {
            // OpenTelemetry uses this variable's URL unchanged, but `tracing.endpoint` appends the default path to a
            // URL without a path. Add "/" as the path to prevent that.
            url = "\(base)/\(url[base.endIndex...])"
        }
        set("tracing.endpoint", from: origin, to: url)
    }

    /// Returns the format of the first supported exporter in the variable's list, and warns of the others.
    private mutating func format(of exporter: Variable) -> TraceFormat? {
        let names = exporter.value.lowercased().split { $0 == "," || $0 == " " }.map(String.init)
        let format = names.lazy.compactMap(TraceFormat.init).first
        for name in names where name != "none" && name != format?.rawValue {
            warn(
                "tracing.format",
                exporter,
                "no traces go to \(name); Engram sends to one of otlp and zipkin"
            )
        }
        return format
    }

    private mutating func speaksHTTP() -> Bool {
        guard let wanted = otlpVariable("PROTOCOL") else { return true }
        switch wanted.value.lowercased() {
        case "http/protobuf": return true
        case "http/json":
            warn(
                "tracing.format",
                wanted,
                "http/json is not supported, so traces are sent as http/protobuf"
            )
            return true
        default:
            warn(
                "tracing.format",
                wanted,
                "\(wanted.value) is not supported, so no traces are sent; use http/protobuf, usually on port 4318"
            )
            return false
        }
    }

    private mutating func readRequests() {
        let isOTLP = settings.tracing.format == .otlp
        let timeout = isOTLP ? otlpVariable("TIMEOUT") : variable("OTEL_EXPORTER_ZIPKIN_TIMEOUT")
        set("tracing.timeout", from: timeout, to: timeout.map { $0.value + "ms" })
        guard isOTLP else { return }
        set("tracing.headers", from: otlpVariable("HEADERS"))
        for (name, instead) in [
            ("CERTIFICATE", "SSL_CERT_FILE can name the authority of the receiver"),
            ("CLIENT_CERTIFICATE", "tracing.headers can have a token"),
            ("COMPRESSION", "spans are sent without compression"),
        ] {
            guard let found = otlpVariable(name), found.value != "none" else { continue }
            warn("tracing.endpoint", found, "this variable is not supported; \(instead)")
        }
    }

    private mutating func readSampler() {
        let argument = variable("OTEL_TRACES_SAMPLER_ARG")
        guard let sampler = variable("OTEL_TRACES_SAMPLER") else {
            return set("tracing.sampleRatio", from: argument)
        }
        let name = sampler.value.lowercased()
        switch name.trimmingPrefix("parentbased_") {
        case "always_on": set("tracing.sampleRatio", from: sampler, to: "1")
        case "always_off": set("tracing.sampleRatio", from: sampler, to: "0")
        case "traceidratio": set("tracing.sampleRatio", from: argument ?? (sampler.name, "1"))
        default:
            return warn(
                "tracing.sampleRatio",
                sampler,
                "\(sampler.value) is not supported, and is ignored; samplers are always_on, always_off and "
                    + "traceidratio, each also after parentbased_"
            )
        }
        set("tracing.followClients", from: sampler, to: "\(name.hasPrefix("parentbased_"))")
    }

    /// Returns the environment variable with this name; nil if it is not set or is empty.
    private func variable(_ name: String) -> Variable? {
        environment[name].flatMap { $0.isEmpty ? nil : (name, $0) }
    }

    /// Returns the OTLP variable for traces if it is set, otherwise the general variable for all signals.
    private func otlpVariable(_ name: String) -> Variable? {
        variable("OTEL_EXPORTER_OTLP_TRACES_" + name) ?? variable("OTEL_EXPORTER_OTLP_" + name)
    }

    /// - Parameter text: The value in the key's syntax; nil to use the variable's value unchanged.
    private mutating func set(_ name: String, from variable: Variable?, to text: String? = nil) {
        guard let variable, sources[name] == nil,
            let key = TracingSettings.keys.first(where: { $0.name == name })
        else { return }
        do {
            try key.property.assign(text ?? variable.value, &settings)
            sources[name] = .environment(variable: variable.name)
        } catch {
            warn(name, variable, "\"\(key.shown(variable.value))\" is ignored: \(error.reason)")
        }
    }

    private mutating func warn(_ key: String, _ variable: Variable, _ text: String) {
        let source = ValueSource.environment(variable: variable.name)
        warnings.append(ConfigurationWarning(key: key, source: source, text: text))
    }
}
