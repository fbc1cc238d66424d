/// Distinguishes a database from its copies, as far as that is possible from within the database.
package struct DatabaseIdentity: Sendable, Equatable {
    /// An ID that a database shares with its standbys and disk snapshots, but not with a dump or a copied file.
    package var origin: String
    /// The ID of the current term, which is one run of one database server on one copy of the data.
    package var term: String

    package init(origin: String, term: String) {
        self.origin = origin
        self.term = term
    }
}
