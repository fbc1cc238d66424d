internal import JSONCoding
internal import QueryClient

extension ServerOptions {
    /// Requests a report, and prints its warnings.
    func report(
        _ route: String,
        _ parameters: [(String, String)]
    ) async throws -> (text: String, data: JSON) {
        let text = try await api.text(route, parameters)
        guard let answer = try? JSONReader.read(Array(text.utf8)), let data = answer["data"] else {
            throw CommandFailure("the server does not answer as Engram does: \(text.prefix(200))")
        }
        for warning in answer["warnings"]?.strings ?? [] { printError("Warning: \(warning)\n") }
        return (text, data)
    }
}
