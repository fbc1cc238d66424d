/// What this build is.
package enum BuildInformation {
    /// Shown by `--version`, `/api/v1/status/buildinfo` and the metric `engram_build_info`.
    package static let version = "0.1.0"
}
