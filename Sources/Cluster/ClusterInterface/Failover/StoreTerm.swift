/// The term of a store, for parts of a process that read only what has changed since a version.
///
/// After a change of term the store may have been rolled back, so they must read everything; see ``StoreHistory``.
package struct StoreTerm: Sendable {
    private let history: (any StoreHistory)?

    package init(of store: any Sendable) { history = store as? any StoreHistory }

    /// The current term; nil for a store that has no terms, and before the first transaction.
    package var current: String? { history?.currentTerm }
}
