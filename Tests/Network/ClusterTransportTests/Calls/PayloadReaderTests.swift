import ClusterInterface
import NIOCore
import Testing

@testable import ClusterTransport

@Suite struct PayloadReaderTests {
    private static let messages: [[UInt8]] = [
        [], [1], Array(1...9), [UInt8](repeating: 7, count: 300), [], [2, 3],
    ]

    private static var stream: [UInt8] {
        messages.flatMap { Payload($0).bytes.readableBytesView }
    }

    @Test func `a message has a prefix of five bytes`() throws {
        #expect(Array(Payload([7, 8]).bytes.readableBytesView) == [0, 0, 0, 0, 2, 7, 8])
        let goodbye = Payload(PushReply.goodbye)
        #expect(Array(goodbye.bytes.readableBytesView) == [0, 0, 0, 0, 5, 1, 2, 0, 0, 2])
        #expect(goodbye.size == 5)
        #expect(try goodbye.decode(PushReply.self) == .goodbye)
    }

    @Test(arguments: [1, 2, 3, 4, 5, 6, 7, 100, 304, 305, 306, 1000])
    func `messages are found in pieces of any size`(size: Int) throws {
        var reader = PayloadReader(limit: 300)
        var found: [[UInt8]] = []
        for start in stride(from: 0, to: Self.stream.count, by: size) {
            let piece = Self.stream[start..<min(start + size, Self.stream.count)]
            var bytes = ByteBuffer(bytes: piece)
            while let payload = try reader.next(from: &bytes) {
                #expect(payload.size == payload.bytes.readableBytes - 5)
                found.append(Array(payload.bytes.readableBytesView.dropFirst(5)))
            }
            #expect(bytes.readableBytes == 0)
        }
        #expect(found == Self.messages)
        #expect(reader.isBetweenMessages)
    }

    @Test func `a stream may not end within a message`() throws {
        let message = Payload([UInt8](repeating: 1, count: 7)).bytes.readableBytesView
        for size in 1..<message.count {
            var reader = PayloadReader(limit: 300)
            var bytes = ByteBuffer(bytes: message.prefix(size))
            let payload = try reader.next(from: &bytes)
            #expect(payload == nil)
            #expect(!reader.isBetweenMessages)
        }
    }

    @Test(arguments: [1, 4, 5])
    func `a larger message is refused as soon as its size is known`(split: Int) throws {
        let prefix: [UInt8] = [0, 0xff, 0xff, 0xff, 0xff]
        #expect(
            Self.error(of: [prefix.prefix(split), prefix.dropFirst(split)]) == .resourceExhausted
        )
        #expect(Self.error(of: [prefix.prefix(4)]) == nil)
    }

    @Test func `a compressed message is refused`() {
        #expect(Self.error(of: [[1, 0, 0, 0, 1, 7]]) == .internalError)
    }

    /// The error at reading the pieces; nil if there is none.
    private static func error(of pieces: [ArraySlice<UInt8>]) -> CallError.Code? {
        var reader = PayloadReader(limit: 300)
        do throws(CallError) {
            for piece in pieces {
                var bytes = ByteBuffer(bytes: piece)
                while try reader.next(from: &bytes) != nil {}
            }
            return nil
        } catch {
            return error.code
        }
    }
}
