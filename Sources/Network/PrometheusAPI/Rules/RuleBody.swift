internal import HTTPTypes
internal import Hummingbird
internal import NIOCore
internal import Ruling
internal import Scheduling

/// Receives and parses the rule documents of a request, and charges the memory for this to the tenant.
enum RuleBody {
    /// The maximum number of bytes of a body.
    static let maximumSize = 4 << 20

    static func text(of request: Request, _ context: APIContext) async throws -> String {
        guard
            let body = try await context.memory.body(of: request, limit: maximumSize)
        else {
            throw APIError(
                .badData,
                "the rule group has more than \(maximumSize) bytes",
                status: .contentTooLarge
            )
        }
        // Charge 16 times the body's size, because YAML nodes and parsed rules take far more memory than their text.
        try context.memory.take(16 * body.readableBytes, for: .requests)
        guard let text = String(validating: body.readableBytesView, as: UTF8.self),
            !text.utf8.contains(0)
        else { throw APIError(.badData, "the rule group is not UTF-8 text") }
        return text
    }

    static func parse(
        _ yaml: String,
        _ context: APIContext
    ) throws -> (documents: [RuleGroupDocument], warnings: [RuleProblem]) {
        var shortage: (any Error)?
        do throws(RuleFileError) {
            return try RuleGroupDocument.posted(yaml) { size in
                do { try context.memory.take(size, for: .requests) } catch { shortage = error }
                return shortage == nil
            }
        } catch {
            throw shortage
                ?? APIError(.badData, error.problems.map(\.description).joined(separator: ", "))
        }
    }
}
