internal import ConfigurationText

/// The web interface.
package struct UISettings: Sendable, Equatable {
    package var isEnabled = true
    /// A folder that replaces the files in the executable; empty if there is none.
    package var directory = ""
    /// See ``ValueType/traceLink``.
    package var traceLink = ""
    /// See ``ValueType/traceService``.
    package var traceService = "{app}.{namespace}"
    /// A sentence at the top of every page; empty if there is none.
    package var notice = ""

    static let keys = [
        ConfigurationKey(
            "ui.enabled",
            \.ui.isEnabled,
            .boolean,
            for: [.engram, .querier],
            "Whether the process serves the [web interface](web.md)."
        ),
        ConfigurationKey(
            "ui.directory",
            \.ui.directory,
            .optionalPath,
            for: [.engram, .querier],
            """
            Folder with the files of the web interface, which are then read for each request, for those who \
            change them.
            """
        ),
        ConfigurationKey(
            "ui.traceLink",
            \.ui.traceLink,
            .traceLink,
            for: [.engram, .querier],
            """
            Where the web interface leads from an exemplar, such as `https://jaeger.example/trace/{trace_id}`.
            """
        ),
        ConfigurationKey(
            "ui.traceService",
            \.ui.traceService,
            .traceService,
            for: [.engram, .querier],
            """
            The name of a workload's service in Jaeger, for links that search for traces. `{app}`, `{workload}` and \
            `{namespace}` stand for those of the workload.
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
