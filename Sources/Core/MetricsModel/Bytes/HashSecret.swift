/// A secret of the process that decides where a hash table puts its keys.
///
/// Clients can compute fingerprints and plain XXH3 hashes. Without a secret, they could choose labels that all fall into
/// neighbouring slots, which makes inserting them take quadratic time. No result may depend on the secret.
package struct HashSecret: Sendable {
    /// An odd number that comes from the random seed of Swift's own hashing.
    package let value = UInt64(truncatingIfNeeded: 0.hashValue) | 1

    package init() {}

    /// Mixes a hash with the secret and returns 32 bits; a table may use any of these bits as its slot index.
    @inline(__always)
    package func mixed(_ key: UInt64) -> Int { Int(truncatingIfNeeded: (key &* value) &>> 32) }
}
