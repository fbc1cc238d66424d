/// The error for a response in which a receiver rejects alerts.
package struct AlertsRefused: Error, CustomStringConvertible {
    /// The HTTP statuses that reject the content permanently; after any other status, a retry may succeed.
    private static let finalStatuses: Set<UInt> = [400, 413, 415, 422]

    let status: UInt
    package let description: String

    /// - Parameter detail: The beginning of the response body, or the target of a redirect.
    package init(status: UInt, detail: String = "") {
        self.status = status
        description = "status \(status)" + (detail.isEmpty ? "" : ": \(detail)")
    }

    var isFinal: Bool { Self.finalStatuses.contains(status) }
}
