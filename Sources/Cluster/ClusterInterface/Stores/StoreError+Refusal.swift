/// Distinguishes an unresponsive store from one that returns an error; both are ``StoreError/unavailable(_:)``.
extension StoreError {
    private static let refusalPrefix = "refused: "

    /// The error for a store that answers, but cannot be used now.
    public static func refused(_ cause: String) -> StoreError {
        .unavailable(refusalPrefix + cause)
    }

    /// The cause of an error that was created with ``refused(_:)``; nil for all other errors.
    public var refusal: String? {
        guard case .unavailable(let cause) = self, cause.hasPrefix(Self.refusalPrefix) else {
            return nil
        }
        return String(cause.dropFirst(Self.refusalPrefix.count))
    }
}
