internal import ConfigurationText

/// The web interface.
package struct UISettings: Sendable, Equatable {
    package var isEnabled = true
    /// A folder that replaces the files in the executable; empty if there is none.
    package var directory = ""
    /// See ``ValueType/traceLink``.
    package var traceLink = ""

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
    ]
}
