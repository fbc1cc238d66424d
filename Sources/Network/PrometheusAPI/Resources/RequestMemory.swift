internal import HTTPTypes
internal import Hummingbird
internal import MetricsModel
internal import NIOCore
internal import PromQL
internal import Scheduling
internal import Synchronization

/// Charges the tenant of a request for the memory that the request uses, until its handler has returned.
final class RequestMemory: Sendable {
    /// The number of copies of a body in memory: as received, as text and as decoded values.
    private static let copiesOfBody = 3

    /// The memory account of the request whose response is being written.
    @TaskLocal static var current: RequestMemory?

    let tenant: TenantID
    let ledger: MemoryLedger
    private let claims = Mutex<[MemoryUse: MemoryClaim]>([:])
    private let parsed = Mutex<MemoryAccount?>(nil)
    private let hasSpool = Atomic(false)
    private let textClaim = Mutex<MemoryClaim?>(nil)
    private let textRefusal = Mutex<(any Error)?>(nil)

    init(of tenant: TenantID = .anonymous, in ledger: MemoryLedger = MemoryLedger()) {
        self.tenant = tenant
        self.ledger = ledger
    }

    /// Charges the tenant for bytes before they are allocated.
    func take(_ bytes: Int, for use: MemoryUse) throws(MemoryShortage) {
        try claim(for: use).take(bytes)
    }

    /// Charges for the whole response body, after the query has released its own memory.
    ///
    /// The body is already allocated, so the charge is granted even if the tenant exceeds its share. In that case, the
    /// total of all tenants may reach 9/8 of the memory limit. For tenants within their share, the total may reach
    /// 10/8 of the limit, so the last eighth stays available to those tenants.
    func keepText(_ size: Int) throws(MemoryShortage) {
        do { try text.cover(size) } catch {
            guard error.refusal != .crowded, error.needed - error.limit <= error.limit / 8 else {
                throw error
            }
            text.set(size)
        }
    }

    /// Releases the charge for a response body that will not be sent, and clears any recorded refusal.
    func dropText() {
        text.set(0)
        textRefusal.withLock { $0 = nil }
    }

    /// Charges for bytes of the response body on behalf of a writer that cannot throw.
    ///
    /// - Returns: False if the charge is refused and the writer has to omit the rest; ``checkText()`` then throws.
    func takeForText(_ bytes: Int) -> Bool {
        do {
            try text.take(bytes)
            return true
        } catch {
            textRefusal.withLock { $0 = error }
            return false
        }
    }

    func checkText() throws {
        if let refusal = textRefusal.withLock({ $0 }) { throw refusal }
    }

    /// Charges for a long URL or long headers.
    func take(head: HTTPRequest) throws(MemoryShortage) {
        let size = head.headerFields.reduce(head.path?.utf8.count ?? 0) { $0 + $1.value.utf8.count }
        if size > 8 << 10 { try take(Self.copiesOfBody * size, for: .requests) }
    }

    /// Receives a request body and charges for each part, so that stalled uploads stay within the memory limit.
    ///
    /// - Returns: nil if the body has more bytes than `limit`.
    func body(of request: Request, limit: Int) async throws -> ByteBuffer? {
        var body = ByteBuffer()
        for try await part in request.body {
            guard body.readableBytes + part.readableBytes <= limit else { return nil }
            try take(Self.copiesOfBody * part.readableBytes, for: .requests)
            if body.readableBytes == 0 { body = part } else { body.writeImmutableBuffer(part) }
        }
        return body
    }

    /// Charges for the memory used to parse queries and selectors, and stops the parser if the client disconnects.
    var parserControl: EvaluationControl {
        let memory = parsed.withLock { parsed in
            let account =
                parsed ?? claim(for: .queries).account(named: "querier.maxMemory", limit: .max)
            parsed = account
            return account
        }
        return EvaluationControl(memory: memory, isCancelled: { Task.isCancelled })
    }

    /// The claim for all spool files of the request; it lives until the last file is closed.
    var spoolClaim: MemoryClaim { claim(for: .spool) }

    /// Whether the body of the response is an ``AnswerSpool``, which has its own memory claim.
    var isResponseSpooled: Bool {
        get { hasSpool.load(ordering: .relaxed) }
        set { hasSpool.store(newValue, ordering: .relaxed) }
    }

    private var text: MemoryClaim {
        textClaim.withLock { known in
            let claim = known ?? ledger.claim(of: tenant, for: .queries)
            known = claim
            return claim
        }
    }

    private func claim(for use: MemoryUse) -> MemoryClaim {
        claims.withLock { claims in
            let claim = claims[use] ?? ledger.claim(of: tenant, for: use)
            claims[use] = claim
            return claim
        }
    }
}
