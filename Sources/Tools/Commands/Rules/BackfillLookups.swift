internal import QueryClient

/// Reads optional information from the server for a backfill, such as the retention and the pending deletions.
///
/// A failed request does not stop the backfill; the failure is collected as a warning.
struct BackfillLookups {
    private var warnings: [String] = []

    /// Returns the result of `request`, or nil if it fails.
    ///
    /// Status 404 causes no warning, because other servers and earlier versions of Engram lack these routes.
    ///
    /// - Parameter consequence: The beginning of the warning; the error follows it.
    mutating func read<Value>(
        otherwise consequence: String,
        _ request: () async throws -> Value
    ) async -> Value? {
        do {
            return try await request()
        } catch {
            if (error as? QueryFailure)?.isNotFound != true {
                warnings.append("\(consequence): \(error)")
            }
            return nil
        }
    }

    /// Returns the warnings that have not been returned yet.
    mutating func takeWarnings() -> [String] { exchange(&warnings, with: []) }
}
