internal import CBuildInformation

/// Information that identifies this build.
package enum BuildInformation {
    /// Shown by `--version`, `/api/v1/status/buildinfo` and the metric `engram_build_info`.
    package static let version = "1.0.0"

    /// The abbreviated hash of the commit; empty if the build was not made by `make` in a git checkout.
    package static let commit = String(cString: engram_commit())

    /// The version, and the commit if it is known.
    package static var summary: String {
        commit.isEmpty ? version : "\(version) (commit \(commit))"
    }
}
