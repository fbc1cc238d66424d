/// Unicode's simple case mapping, which Prometheus uses: each scalar becomes exactly one scalar.
///
/// The standard library has only the full mapping, in which `ß` becomes `SS`.
extension String {
    package var simpleUppercased: String {
        mapScalars { scalar in
            // For Greek letters such as `ᾳ`, the full upper-case mapping has two scalars. The simple mapping of these
            // letters equals their title-case mapping.
            Self.onlyScalar(of: scalar.properties.uppercaseMapping)
                ?? Self.onlyScalar(of: scalar.properties.titlecaseMapping) ?? scalar
        }
    }

    package var simpleLowercased: String {
        // `İ` is the only character whose full lower-case mapping has several scalars: `i` and a combining dot. Its
        // simple mapping is the first of these scalars.
        mapScalars { $0.properties.lowercaseMapping.unicodeScalars.first ?? $0 }
    }

    private func mapScalars(_ transform: (Unicode.Scalar) -> Unicode.Scalar) -> String {
        String(UnicodeScalarView(unicodeScalars.map(transform)))
    }

    private static func onlyScalar(of text: String) -> Unicode.Scalar? {
        text.unicodeScalars.count == 1 ? text.unicodeScalars.first : nil
    }
}
