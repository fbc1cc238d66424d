import TestSupport
import Testing

/// Code that Swift 6.3 compiles or runs wrongly in ways that other tests would not notice.
@Suite struct CompilerFaultTests {
    /// A task that returns `(index, await value())` may lose the index: https://github.com/swiftlang/swift/pull/91911.
    @Test func `no tuple is built around an await`() throws {
        for file in try SourceTree.read().files.values.joined()
        where file.text.hasBytes(of: "await ") {
            #expect(
                !Self.awaitsInTuple(file.text),
                "\(file.path): await first, then build the tuple"
            )
        }
    }

    /// The runtime may read an `async let` task after its parent has freed it.
    ///
    /// See https://github.com/swiftlang/swift/pull/89883.
    @Test func `no task is started with async let`() throws {
        let tests = try SourceTree.files(in: Checkout.file("Tests"))
            .filter { !$0.path.hasSuffix("/CompilerFaultTests.swift") }
        for file in try SourceTree.read().files.values.joined() + tests {
            #expect(!file.text.hasBytes(of: "async let "), "\(file.path): use a task group")
        }
    }

    /// A compiler bug wraps a closure in another closure at each access, if a `Mutex` holds it directly.
    ///
    /// After many accesses, calling the closure overflows the stack.
    @Test func `no mutex holds a closure directly`() throws {
        for file in try SourceTree.read().files.values.joined() {
            let isFound = ["Mutex<@", "Mutex<(@", "Mutex({"].contains { file.text.hasBytes(of: $0) }
            #expect(!isFound, "\(file.path): put the closure into a struct")
        }
    }

    @Test(arguments: [
        ("group.addTask { (index, try await read(a, b)) }", true),
        ("return (day, .success(await run(day)))", true),
        ("return zip(span, try await open())", false),
        ("let all = (try? await read(a, b)) ?? []", false),
    ])
    func `the check tells tuples from calls`(code: String, isFound: Bool) {
        #expect(Self.awaitsInTuple(code) == isFound)
    }

    private static func awaitsInTuple(_ code: String) -> Bool {
        var open: [(isCall: Bool, hasComma: Bool)] = []
        let bytes = Array(code.utf8)
        for index in bytes.indices.dropFirst() {
            switch Unicode.Scalar(bytes[index]) {
            case "(": open.append((!" (".utf8.contains(bytes[index - 1]), false))
            case ")": _ = open.popLast()
            case "," where !open.isEmpty: open[open.count - 1].hasComma = true
            case "w" where bytes[(index - 1)...].starts(with: "await ".utf8):
                if open.contains(where: { !$0.isCall && $0.hasComma }) { return true }
            default: break
            }
        }
        return false
    }
}
