/// Distinguishes a database from its copies, as far as that is possible from within the database.
package struct DatabaseIdentity: Sendable, Equatable {
    /// Equal for a database, its standbys and the snapshots of its disk; a dump or a copied file has another.
    package var origin: String
    /// Equal only within one run of one server on one copy of the data.
    package var term: String

    package init(origin: String, term: String) {
        self.origin = origin
        self.term = term
    }
}
