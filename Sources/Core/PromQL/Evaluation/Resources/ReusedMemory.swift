/// Charges an account for the peak size of a reused buffer.
///
/// Only one thread may use this object at a time. The bytes are released when the object is deallocated.
final class ReusedMemory {
    private let account: MemoryAccount
    private var size = 0

    init(_ account: MemoryAccount) { self.account = account }

    deinit { if size > 0 { account.release(size) } }

    @inline(__always)
    func cover(_ needed: Int) throws(EvaluationError) {
        if needed > size { try grow(to: needed) }
    }

    @inline(never)
    private func grow(to needed: Int) throws(EvaluationError) {
        do { try account.charge(needed - size) } catch { throw .outOfMemory(error) }
        size = needed
    }
}
