internal import Assembly
internal import ClusterMembership
internal import Compaction
package import ConfigurationText
internal import Limits
package import Machine
internal import Ruling

/// Reads the configuration of a process.
package enum Configuration {
    /// Reads and checks the flags, the environment variables, the configuration file and the overrides file.
    ///
    /// Flags take precedence over environment variables, which take precedence over the configuration file.
    ///
    /// - Parameters:
    ///   - arguments: The arguments after the program's name and its subcommand.
    ///   - environment: The environment variables. Besides `ENGRAM_…`, only the variables of OpenTelemetry and of
    ///     Kubernetes' API server are read.
    ///   - host: Facts about the machine, which some defaults depend on.
    /// - Throws: An error that lists the mistakes and carries the exit status.
    package static func load(
        executable: Executable,
        arguments: [String],
        environment: [String: String],
        host: HostFacts = .current()
    ) throws(ConfigurationError) -> LoadedConfiguration {
        let flags = try CommandLineFlags(arguments, executable: executable)
        let defaults = ServiceSettings(defaultsFor: executable)
        if flags.wantsHelp || flags.wantsVersion {
            return LoadedConfiguration(
                executable: executable,
                settings: defaults,
                sources: [:],
                action: .print(
                    flags.wantsHelp
                        ? HelpText.text(for: executable)
                        : "\(executable.name) \(BuildInformation.summary)\n"
                ),
                overrides: TenantOverrides(defaults: defaults.limits, executable: executable),
                wasRead: false
            )
        }
        var file: ConfigurationFile?
        if let path = flags.configPath { file = try ConfigurationFile(path: path) }
        var findings = FileFindings()
        let found = try ConfigurationSources(
            flags: flags,
            environment: environment,
            file: file,
            &findings
        )
        var reading = Reading(executable: executable, settings: defaults)
        func take(_ keys: [ConfigurationKey]) {
            for key in keys {
                do throws(ConfigurationError) {
                    try reading.take(key, from: found)
                } catch {
                    findings.add(error)
                }
            }
        }
        // Read the `process` keys first, because the defaults of other keys depend on them.
        reading.settings.roles.resources = host.resources
        take(ProcessResources.keys)
        reading.settings.fitDefaults(
            to: executable,
            isInPod: environment["KUBERNETES_SERVICE_HOST"] != nil
        )
        take(ConfigurationKey.all.filter { $0.section != ProcessResources.keys[0].section })
        try findings.check()
        let variables = OpenTelemetryVariables(environment, reading.settings, reading.sources)
        (reading.settings, reading.sources) = (variables.settings, variables.sources)
        try reading.fillDerivedDefaults(host)
        try Contradictions.check(
            executable: executable,
            settings: reading.settings,
            sources: reading.sources
        )
        let overrides = try TenantOverrides.load(
            path: reading.settings.overrides.file,
            defaults: reading.settings.limits,
            executable: executable,
            isStrategySet: reading.sources["limits.ingestionRateStrategy"] != nil
        )
        let loaded = LoadedConfiguration(
            executable: executable,
            settings: reading.settings,
            sources: reading.sources,
            action: .run,
            overrides: overrides,
            warnings: findings.warnings + overrides.warnings + variables.warnings
                + reading.settings.accessWarnings(sources: reading.sources)
        )
        guard flags.wantsCheck else { return loaded }
        var checked = loaded
        checked.action = .print(loaded.effectiveYAML)
        return checked
    }

    /// The partly filled settings, which are built up as the keys are read one by one.
    private struct Reading {
        let executable: Executable
        var settings: ServiceSettings
        /// The source of the value of each key that was set.
        var sources: [String: ValueSource] = [:]

        /// Reads one key into the settings; if this executable does not have the key, the value is checked but not
        /// used.
        mutating func take(
            _ key: ConfigurationKey,
            from sources: ConfigurationSources
        ) throws(ConfigurationError) {
            guard let found = try sources.find(key) else { return }
            var changed = settings
            do {
                try key.property.assign(found.text, &changed)
            } catch {
                throw .invalidValue(
                    key: key.name,
                    value: key.shown(found.text),
                    source: found.source,
                    reason: error.reason
                )
            }
            guard key.executables.contains(executable) else { return }
            settings = changed
            self.sources[key.name] = found.source
        }

        /// Sets defaults that depend on other keys or on the machine.
        mutating func fillDerivedDefaults(_ host: HostFacts) throws(ConfigurationError) {
            try settings.store.readFiles(&sources)
            if sources["store.url"] == nil {
                guard executable == .engram else {
                    throw .missingKey(
                        key: "store.url",
                        executable: executable,
                        expectation: "postgres://user:password@host:port/database"
                    )
                }
                settings.store.url = .sqlite(path: settings.roles.defaultStorePath)
            }
            if sources["ring.instanceID"] == nil {
                let stored =
                    executable == .ingester
                    ? InstanceFile.instance(in: settings.roles.directory) : nil
                settings.roles.instanceID = stored ?? host.name
            }
            settings.roles.membership.limitsInterval = settings.overrides.reloadInterval
            let address = settings.http.listen.reachable(on: host)
            settings.roles.compactor.holder = address.description
            // Port 0 gives no usable URL: the real port is chosen later, and differs at each start.
            if sources["rules.externalURL"] == nil, settings.ui.isEnabled, address.port != 0 {
                settings.ruling.externalURL = "\(settings.http.scheme)://\(address)"
            }
            settings.rpc.querierListen = settings.rpc.querierAddress(beside: settings.http.listen)
            if settings.ring.advertise == nil {
                let listen = settings.rpc.listen
                settings.ring.advertise = NetworkAddress(
                    host: listen.isWildcard ? host.address ?? host.name : listen.host,
                    port: listen.port
                )
            }
        }
    }
}
