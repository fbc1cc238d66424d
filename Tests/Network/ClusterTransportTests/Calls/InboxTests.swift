import NIOCore
import Testing

@testable import ClusterTransport

@Suite struct InboxTests {
    private static func message(_ size: Int) -> RPCCall.Part {
        .message(Payload([UInt8](repeating: 0, count: size)))
    }

    /// Calls `next` on the inbox `count` times and describes each result, such as the size of a message or "end".
    private static func taken(_ count: Int, from inbox: inout Inbox<Int>) -> [String] {
        (0..<count).map { _ in
            let (result, wasFull) = inbox.next(7)
            let text =
                switch result {
                case .success(.message(let payload)): "\(payload.size)"
                case .success(.headers): "headers"
                case .success(nil): "end"
                case .failure(let error): error.message
                case nil: "wait"
                }
            return wasFull ? text + ", was full" : text
        }
    }

    @Test func `parts come in their order, and the end after them`() {
        var inbox = Inbox<Int>(capacity: 100)
        let readers = [1, 2].map { inbox.receive(Self.message($0)) }
        #expect(readers == [nil, nil])
        let reader = inbox.end(CallError(.unavailable, "gone"))
        #expect(reader == nil)
        _ = inbox.receive(Self.message(3))
        let taken = Self.taken(4, from: &inbox)
        #expect(taken == ["1", "2", "gone", "gone"])
    }

    @Test func `a reader waits, and is returned once`() {
        var inbox = Inbox<Int>(capacity: 100)
        var taken = Self.taken(1, from: &inbox)
        let readers = [1, 2].map { inbox.receive(Self.message($0)) }
        #expect(readers == [7, nil])
        taken += Self.taken(2, from: &inbox)
        #expect(taken == ["wait", "2", "wait"])
        let ends = [nil, CallError(.unavailable, "later")].map { inbox.end($0) }
        #expect(ends == [7, nil])
        taken = Self.taken(1, from: &inbox)
        #expect(taken == ["end"])
    }

    @Test func `receiving stops when the inbox is full, and goes on when there is room`() {
        var inbox = Inbox<Int>(capacity: 100)
        var hasRoom = [inbox.hasRoom()]
        for _ in 0..<3 { _ = inbox.receive(Self.message(50)) }
        hasRoom.append(inbox.hasRoom())
        let taken = Self.taken(3, from: &inbox)
        #expect(taken == ["50", "50, was full", "50"])
        hasRoom.append(inbox.hasRoom())
        #expect(hasRoom == [true, false, true])
    }

    @Test func `what comes after the end is received to be dropped`() {
        var inbox = Inbox<Int>(capacity: 100)
        _ = inbox.receive(Self.message(200))
        var hasRoom = [inbox.hasRoom()]
        _ = inbox.end(CallError(.cancelled, "cancelled"))
        hasRoom.append(inbox.hasRoom())
        #expect(hasRoom == [false, true])
    }
}
