internal import ConfigurationText
internal import Limits

extension OverridesSettings {
    static let keys = [
        ConfigurationKey(
            "limits.overridesFile",
            \.overrides.file,
            .optionalPath,
            """
            YAML file with per-tenant limits, in the form `overrides: {tenant: {limit: value}}`. If the file has an \
            error, the process does not start. If a reload finds an error, the affected tenant keeps its previous \
            limits, and `engram_overrides_reload_failed` is 1.
            """
        ),
        ConfigurationKey(
            "limits.overridesReloadInterval",
            \.overrides.reloadInterval,
            .duration(.milliseconds(100)...Duration.seconds(3600)),
            """
            How often the overrides file is checked for changes. Limits set through the overrides API are reloaded \
            from the store at least as often.
            """
        ),
    ]
}
