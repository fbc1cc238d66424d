internal import Foundation
internal import HTTPTypes
internal import MetricsModel

/// The labels that clients of a Pushgateway put into the path: `job/NAME/LABEL/VALUE/…`.
enum GroupingKey {
    /// The label name suffix that marks a base64url-encoded value; it is needed if a value is empty or has a slash.
    private static let encodedSuffix = "@base64"

    /// Returns `others` with the labels from the path added; a label from the path replaces one with the same name.
    ///
    /// - Parameter parts: The segments of the path after `/metrics`, still percent-encoded.
    static func labels(of parts: [Substring], over others: Labels) throws(WriteFailure) -> Labels {
        guard parts.count.isMultiple(of: 2), parts.count <= 2 * PushAPI.maximumExtraLabels else {
            throw WriteFailure(
                .badRequest,
                "the path must end with at most \(PushAPI.maximumExtraLabels) pairs of /LABEL/VALUE"
            )
        }
        var labels = others
        for index in stride(from: 0, to: parts.count, by: 2) {
            var (name, value) = (
                parts[index].removingPercentEncoding, parts[index + 1].removingPercentEncoding
            )
            if name?.hasSuffix(encodedSuffix) == true {
                name?.removeLast(encodedSuffix.count)
                value = value.flatMap(decoded)
            }
            guard let name, !name.isEmpty, let value else {
                throw WriteFailure(
                    .badRequest,
                    "the label \"\(parts[index].prefix(100))\" in the path is not correctly encoded"
                )
            }
            labels = labels.setting(name, to: value)
        }
        return labels
    }

    private static func decoded(_ text: String) -> String? {
        let digits = Array(text.utf8).filter { $0 != UInt8(ascii: "=") }
        guard digits.count % 4 != 1, let bytes = Base64.decode(digits, alphabet: .either)?.bytes
        else { return nil }
        return String(validating: bytes, as: UTF8.self)
    }
}
