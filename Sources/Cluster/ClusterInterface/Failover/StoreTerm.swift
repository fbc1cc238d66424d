/// The current term of a store, for components that read the store's data incrementally.
///
/// Each restart, failover or restore of the database begins a new *term*; see ``StoreHistory``. The store may then have
/// been rolled back, so a component that normally reads only the changes must read everything again.
package struct StoreTerm: Sendable {
    private let history: (any StoreHistory)?

    package init(of store: any Sendable) { history = store as? any StoreHistory }

    /// The current term; nil for a store that has no terms, and before the first transaction.
    package var current: String? { history?.currentTerm }
}
