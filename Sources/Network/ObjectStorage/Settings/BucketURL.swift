/// A bucket and a prefix of its keys: `s3://bucket/prefix`.
package struct BucketURL: Sendable, Equatable, CustomStringConvertible {
    let bucket: String
    /// The key prefix; it ends with a slash unless it is empty.
    let prefix: String

    /// The maximum size of the prefix in bytes; it leaves room within the limit of 1024 bytes for a whole key.
    private static let maximumPrefixSize = 512

    /// Parses an `s3://` URL; trailing and repeated slashes are ignored, and percent escapes are not decoded.
    package init?(_ text: String) {
        guard text.prefix(5).lowercased() == "s3://" else { return nil }
        let parts = text.utf8.dropFirst(5).split(separator: UInt8(ascii: "/"))
            .map { String(decoding: $0, as: UTF8.self) }
        guard let bucket = parts.first,
            bucket.wholeMatch(of: /[a-zA-Z0-9][a-zA-Z0-9._\-]{1,254}/) != nil,
            !parts.contains("."), !parts.contains("..")
        else { return nil }
        self.bucket = bucket
        prefix = parts.dropFirst().map { $0 + "/" }.joined()
        // Refuse URL syntax in the prefix, because other programs read `?` as the start of options and `@` as the end
        // of a password.
        guard prefix.utf8.count <= Self.maximumPrefixSize,
            prefix.utf8.allSatisfy({ $0 >= 0x20 && !"?#@".utf8.contains($0) })
        else { return nil }
    }

    package var description: String { String("s3://\(bucket)/\(prefix)".dropLast()) }
}
