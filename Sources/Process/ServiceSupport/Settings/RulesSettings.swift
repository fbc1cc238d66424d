public import MetricsModel

/// The evaluation of rules, and where their alerts go.
public struct RulesSettings: Sendable, Equatable {
    /// The folder with rule files; empty if there is none.
    public var directory = ""
    public var evaluationInterval = Duration.seconds(60)
    public var queryOffset = Duration.zero
    public var externalURL = ""
    /// URLs without the path of their API.
    public var alertmanagers: [AlertReceiverURL] = []
    /// The file with the token for Alertmanagers; empty if there is none.
    public var alertmanagerTokenFile = ""
    public var webhooks: [AlertReceiverURL] = []
    /// Authorities beside those of the system.
    public var tlsTrustRootsFile = ""
    /// This and the next one are set together, or not at all.
    public var tlsCertificateFile = ""
    public var tlsKeyFile = ""
    public var externalLabels = Labels.empty

    /// The executables that evaluate rules.
    static let rulers: [Executable] = [.engram, .querier]

    static let keys =
        [
            ConfigurationKey(
                "rules.directory",
                \.rules.directory,
                .optionalPath,
                for: [.engram],
                """
                Folder with rule files of Prometheus, `*.yml` and `*.yaml`. Files in a subfolder belong to the tenant \
                with its name, the others to the tenant of requests without one. Changes take effect within some \
                seconds. If a file has a mistake, its previous rules stay in force and \
                `engram_rules_refused_files` is above 0.
                """
            ),
            ConfigurationKey(
                "rules.evaluationInterval",
                \.rules.evaluationInterval,
                .duration(.seconds(1)...Duration.seconds(86_400)),
                for: rulers,
                "How often rule groups without an `interval` are evaluated."
            ),
            ConfigurationKey(
                "rules.queryOffset",
                \.rules.queryOffset,
                .duration(.zero...Duration.seconds(86_400)),
                for: rulers,
                """
                How old the data is that rules see, for groups without a `query_offset`. It gives samples that arrive \
                late time to do so.
                """
            ),
            ConfigurationKey(
                "rules.externalURL",
                \.rules.externalURL,
                .optionalURL,
                for: rulers,
                """
                URL under which users reach a page for queries; alerts have links to `/graph` below it.
                """
            ),
        ] + alertKeys
}
