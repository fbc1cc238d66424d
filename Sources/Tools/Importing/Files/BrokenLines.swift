/// Reports the first ten invalid lines of a file individually, and only counts the rest.
struct BrokenLines {
    private static let namedCount = 10

    private let context: ImportContext
    private var count = 0

    init(_ context: ImportContext) { self.context = context }

    mutating func add(_ message: @autoclosure () -> String) {
        count += 1
        if count <= Self.namedCount { context.fail(message()) }
    }

    func finish() {
        if count > Self.namedCount { context.fail("in all, \(count) broken lines are left out") }
    }
}
