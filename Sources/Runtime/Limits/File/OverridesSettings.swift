/// The location and reload interval of the per-tenant overrides file.
package struct OverridesSettings: Sendable, Equatable {
    /// The path of the overrides file; empty if there is none.
    package var file = ""
    package var reloadInterval = Duration.seconds(10)

    package init() {}
}
