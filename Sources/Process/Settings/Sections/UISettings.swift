internal import AlertSending
internal import ConfigurationText
package import MetricsModel
internal import QueryClient

/// The web interface.
package struct UISettings: Sendable, Equatable {
    package var isEnabled = true
    /// A folder to serve instead of the embedded web files; empty if there is none.
    package var directory = ""
    /// The URL template of a trace, containing `{trace_id}`; empty if there is none.
    package var traceLink = ""
    /// The template for the name of a service in traces; see ``SettingType/traceService``.
    package var traceService = "{app}.{namespace}"
    /// The URL template of a trace search; empty for Jaeger's format.
    package var traceSearch = ""
    package var jaegerURLs: [TenantID: String] = [:]
    /// A sentence at the top of every page; empty if there is none.
    package var notice = ""

    static let keys = [
        ConfigurationKey(
            "ui.enabled",
            \.ui.isEnabled,
            .boolean,
            for: [.engram, .querier],
            "Whether the process serves the [web interface](../guides/web.md)."
        ),
        ConfigurationKey(
            "ui.directory",
            \.ui.directory,
            .optionalPath,
            for: [.engram, .querier],
            """
            Folder from which the web interface is served during development. Its files are read again for each \
            request.
            """
        ),
        ConfigurationKey(
            "ui.traceLink",
            \.ui.traceLink,
            .link(with: "{trace_id}"),
            for: [.engram, .querier],
            """
            URL template for links from an exemplar to its trace, such as `https://jaeger.example/trace/{trace_id}`.
            """
        ),
        ConfigurationKey(
            "ui.traceService",
            \.ui.traceService,
            .traceService,
            for: [.engram, .querier],
            """
            Template for the service name that an Istio workload has in Jaeger. Engram uses this name to search for \
            the workload's traces. `{app}`, `{workload}` and `{namespace}` are replaced by the workload's app, name \
            and namespace. If the workload has no app, `{app}` is its name.
            """
        ),
        ConfigurationKey(
            "ui.traceSearch",
            \.ui.traceSearch,
            .link(with: "{service}"),
            for: [.engram, .querier],
            """
            [URL template](../guides/mesh.md#traces) for links to a trace search. If it is empty and `ui.traceLink` \
            ends in `/trace/{trace_id}`, Engram derives links to Jaeger's search from `ui.traceLink`.
            """
        ),
        ConfigurationKey(
            "ui.jaegerURLs",
            \.ui.jaegerURLs,
            .jaegersOfTenants,
            for: [.engram, .querier],
            masking: { AlertReceiverURL.masked(list: $0) },
            """
            The URL of each tenant's Jaeger server, in which Engram [finds the traces](../guides/mesh.md#traces) of a \
            workload.
            """
        ),
        ConfigurationKey(
            "ui.notice",
            \.ui.notice,
            .text,
            for: [.engram, .querier],
            "A sentence that the web interface shows at the top of every page, such as `This is staging`."
        ),
    ]
}

extension SettingType where Value == [TenantID: String] {
    fileprivate static var jaegersOfTenants: Self {
        Self(
            "LIST",
            "one entry for each tenant, such as anonymous=http://127.0.0.1:16686, separated by commas",
            .list
        ) { text in
            guard let urls = TenantID.values(in: text, { JaegerServer($0) == nil ? nil : $0 }),
                urls.values.allSatisfy({ $0.count == 1 })
            else { return nil }
            return urls.mapValues { $0[0] }
        } format: {
            AlertReceiverURL.masked(list: $0.map { "\($0)=\($1)" }.sorted().joined(separator: ","))
        }
    }
}
