internal import HTTPTypes
internal import Hummingbird
internal import NIOCore
internal import Ruling
internal import Scheduling

/// Receives and parses the rule documents of a request, and charges the memory for this to the tenant.
enum RuleBody {
    /// The maximum number of bytes of a body.
    static let maximumSize = 4 << 20
    /// The CPU time after which the parsing of a body is stopped.
    ///
    /// Ordinary rules of the maximum size need about three seconds. The limit is not in wall time, because a busy
    /// machine would then refuse them.
    static let timeLimitSeconds: Int64 = 10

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
        _ memory: RequestMemory,
        withinSeconds limit: Int64 = timeLimitSeconds
    ) throws -> (documents: [RuleGroupDocument], warnings: [RuleProblem]) {
        let deadline = TenantThreads.threadTime + limit * 1_000_000_000
        var shortage: (any Error)?
        do throws(RuleFileError) {
            let posted = try RuleGroupDocument.posted(yaml) { size in
                do { try memory.take(size, for: .requests) } catch { shortage = error }
                return shortage == nil
            } hasToStop: {
                Task.isCancelled || TenantThreads.threadTime >= deadline
            }
            for document in posted.documents { try document.group.checkMatcherCounts() }
            return posted
        } catch {
            if let shortage { throw shortage }
            try Task.checkCancellation()
            guard TenantThreads.threadTime < deadline else {
                throw APIError(
                    .badData,
                    "checking the rules takes more than \(limit) seconds of CPU time; "
                        + "send fewer rules in one request, or use simpler regular expressions"
                )
            }
            throw APIError(.badData, error.problems.map(\.description).joined(separator: ", "))
        }
    }
}
