/// The current term of a store, for components that read only what has changed since a version of the store's data.
///
/// After a change of term the store may have been rolled back, so such components must read everything again; see
/// ``StoreHistory``.
package struct StoreTerm: Sendable {
    private let history: (any StoreHistory)?

    package init(of store: any Sendable) { history = store as? any StoreHistory }

    /// The current term; nil for a store that has no terms, and before the first transaction.
    package var current: String? { history?.currentTerm }
}
