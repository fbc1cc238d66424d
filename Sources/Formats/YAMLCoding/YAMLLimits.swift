/// Limits on how far a YAML document may expand when it is read.
///
/// An alias takes a few bytes and stands for the whole anchored value, so ten short lines can stand for billions of
/// values. The reader counts the expanded size of each alias, without copying the value. Code that walks a document
/// that was read within these limits needs no expansion limits of its own.
package struct YAMLLimits: Sendable {
    /// The maximum nesting depth of lists and mappings, including nesting through aliases.
    package static let maximumDepth = 100

    /// The maximum number of nodes (keys, scalars, lists and mappings).
    ///
    /// A node that is repeated by an alias or a merge key counts each time.
    package var maximumNodeCount: Int
    /// The maximum total size in bytes of the keys and scalars that are repeated through aliases.
    package var maximumRepeatedSize: Int

    /// The default limits for files; some kinds of file define their own.
    package static let standard = YAMLLimits(
        maximumNodeCount: 1_000_000,
        maximumRepeatedSize: 64 << 20
    )

    package init(maximumNodeCount: Int, maximumRepeatedSize: Int) {
        self.maximumNodeCount = maximumNodeCount
        self.maximumRepeatedSize = maximumRepeatedSize
    }
}
