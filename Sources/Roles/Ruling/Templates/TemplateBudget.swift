/// Counts the work of one template expansion, and ends the expansion when a limit is reached.
///
/// Each node or operand counts as one step. The work within a step is measured in bytes, which are charged before that
/// work is done.
final class TemplateBudget {
    /// The maximum number of nodes and operands that one expansion evaluates.
    static let maximumSteps = 100_000
    /// The maximum number of bytes that one expansion reads and writes.
    static let maximumBytes = 16 << 20
    /// The longest text in bytes, for the output and for the result of each function.
    static let maximumTextSize = 1 << 20

    /// The steps and bytes between two calls of ``check``.
    private static let stepsPerCheck = 64
    private static let bytesPerCheck = 4096

    private(set) var steps = 0
    private(set) var bytes = 0
    private var checkedBytes = 0
    private let check: () throws -> Void

    /// - Parameter check: Called often. It may yield to other work, and throws when the expansion has to end.
    init(check: @escaping () throws -> Void = {}) { self.check = check }

    func countStep() throws(TemplateFault) {
        guard steps < Self.maximumSteps else {
            throw .failed("the template needs more than \(Self.maximumSteps) steps")
        }
        steps += 1
        if steps.isMultiple(of: Self.stepsPerCheck) { try giveWay() }
    }

    func spend(bytes count: Int) throws(TemplateFault) {
        guard count <= Self.maximumBytes - bytes else {
            bytes = Self.maximumBytes
            throw .failed("the template processes more than \(Self.maximumBytes) bytes")
        }
        bytes += count
        guard bytes - checkedBytes >= Self.bytesPerCheck else { return }
        checkedBytes = bytes
        try giveWay()
    }

    /// Charges the budget for a string that is about to be built.
    func spend(onTextOf size: Int) throws(TemplateFault) {
        try Self.checkText(size: size)
        try spend(bytes: size)
    }

    static func checkText(size: Int) throws(TemplateFault) {
        guard size > maximumTextSize else { return }
        throw .failed("the text is longer than \(maximumTextSize) bytes")
    }

    private func giveWay() throws(TemplateFault) {
        do { try check() } catch { throw .stopped(error) }
    }
}
