internal import HTTPTypes
internal import Hummingbird

extension Response {
    private static let warning = HTTPField.Name("X-Engram-Warning")

    /// Adds a header for each warning, for response formats whose body cannot hold warnings.
    mutating func addHeaders(forWarnings warnings: [String]) {
        guard let name = Self.warning else { return }
        // `HTTPField` replaces bytes that are not allowed in a header value.
        for text in warnings { headers.append(HTTPField(name: name, value: text)) }
    }
}
