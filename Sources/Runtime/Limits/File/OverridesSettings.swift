/// The source of the limits of single tenants.
package struct OverridesSettings: Sendable, Equatable {
    /// The path of the overrides file; empty if there is none.
    package var file = ""
    package var reloadInterval = Duration.seconds(10)

    package init() {}
}
