/// A receiver has answered that it does not take alerts.
package struct AlertsRefused: Error, CustomStringConvertible {
    /// The statuses of servers that will never take this content; everything else can be different at the next try.
    private static let finalStatuses: Set<UInt> = [400, 413, 415, 422]

    let status: UInt
    package let description: String

    /// - Parameter detail: The beginning of the response, or where it redirects to.
    package init(status: UInt, detail: String = "") {
        self.status = status
        description = "status \(status)" + (detail.isEmpty ? "" : ": \(detail)")
    }

    var isFinal: Bool { Self.finalStatuses.contains(status) }
}
