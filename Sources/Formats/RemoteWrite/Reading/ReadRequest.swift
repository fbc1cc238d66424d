package import MetricsModel

/// The message `prometheus.ReadRequest` of remote read.
package struct ReadRequest: Sendable {
    /// One query of the request: matchers that select series, and a time range that includes both ends.
    package struct Query: Sendable, Equatable {
        /// Milliseconds since the Unix epoch.
        package var start: Int64 = 0
        package var end: Int64 = 0
        package var matchers: [LabelMatcher] = []
    }

    /// The response types that clients may accept.
    package enum Form: UInt64, Sendable {
        /// One message with all samples.
        case samples = 0
        /// A stream of messages, each with one series whose samples are in Prometheus's chunk encoding.
        case streamedChunks = 1
    }

    package private(set) var queries: [Query] = []
    /// The first supported response type that the client accepts; nil if there is none.
    package private(set) var form: Form?

    /// The maximum size in bytes of a message.
    package static let maximumSize = 4 << 20

    /// The memory in bytes charged per query or matcher besides its strings, including spare array capacity.
    private static let entrySize = 128

    /// A callback that accounts for the memory of matchers, in bytes.
    ///
    /// A negative size releases memory. If the callback throws, decoding stops.
    package typealias Charge = (Int) throws -> Void

    /// Reads a compressed message.
    ///
    /// - Throws: ``ReadRequestError``, or the error of `charge`.
    package init(
        compressed body: UnsafeRawBufferPointer,
        maximumProgramSize: Int = .max,
        charge: Charge = { _ in }
    ) throws {
        var message = ReusableBuffer()
        do throws(SnappyError) {
            try SnappyBlock.decompress(body, limit: Self.maximumSize, into: &message)
        } catch {
            throw ReadRequestError.compression(error)
        }
        try self.init(message.bytes, maximumProgramSize: maximumProgramSize, charge: charge)
    }

    init(
        _ bytes: UnsafeRawBufferPointer,
        maximumProgramSize: Int = .max,
        charge: Charge = { _ in }
    ) throws {
        // Old clients send no accepted response types, and expect samples.
        form = .samples
        guard var reader = WireReader(bytes) else { return }
        var forms: [UInt64] = []
        var room = maximumProgramSize
        do {
            while !reader.isAtEnd {
                let (field, type) = try reader.tag()
                switch field {
                case 1:
                    try charge(Self.entrySize)
                    queries.append(try Self.query(&reader, type, &room, charge))
                case 2: try reader.varints(field, type, &forms)
                default: try reader.skip(type)
                }
            }
        } catch let error as WireError {
            throw ReadRequestError.message(error)
        }
        if !forms.isEmpty { form = forms.lazy.compactMap(Form.init).first }
    }

    /// - Parameter room: The remaining budget in bytes for compiled regular expressions.
    private static func query(
        _ reader: inout WireReader,
        _ type: UInt8,
        _ room: inout Int,
        _ charge: Charge
    ) throws -> Query {
        try reader.message(1, type) { reader in
            var query = Query()
            var hinted = (start: Int64(0), end: Int64(0))
            while !reader.isAtEnd {
                let (field, type) = try reader.tag()
                switch field {
                case 1: query.start = Int64(bitPattern: try reader.varint(field, type))
                case 2: query.end = Int64(bitPattern: try reader.varint(field, type))
                case 3:
                    let matcher = try matcher(&reader, type, charge)
                    try charge(Self.entrySize + matcher.memorySize)
                    room -= matcher.programSize
                    guard room >= 0 else { throw ReadRequestError.programsTooLarge }
                    query.matchers.append(matcher)
                case 4: hinted = try hintedRange(&reader, type)
                default: try reader.skip(type)
                }
            }
            if hinted.start != 0 { query.start = max(query.start, hinted.start) }
            if hinted.end != 0 { query.end = min(query.end, hinted.end) }
            return query
        }
    }

    /// Reads from `ReadHints` the time range in milliseconds that one selector needs; an unset bound is 0.
    ///
    /// The range of the `Query` message itself can be wider, because it covers the client's whole PromQL expression.
    /// Other hints do not change the response.
    private static func hintedRange(
        _ reader: inout WireReader,
        _ type: UInt8
    ) throws -> (start: Int64, end: Int64) {
        try reader.message(4, type) { reader in
            var range = (start: Int64(0), end: Int64(0))
            while !reader.isAtEnd {
                let (field, type) = try reader.tag()
                switch field {
                case 3: range.start = Int64(bitPattern: try reader.varint(field, type))
                case 4: range.end = Int64(bitPattern: try reader.varint(field, type))
                default: try reader.skip(type)
                }
            }
            return range
        }
    }

    static let operations: [LabelMatcher.Operation] = [
        .equal, .notEqual, .matches, .notMatches,
    ]

    private static func matcher(
        _ reader: inout WireReader,
        _ type: UInt8,
        _ charge: Charge
    ) throws -> LabelMatcher {
        var (operation, name, value): (UInt64, String, String) = (0, "", "")
        try reader.message(3, type) { reader in
            while !reader.isAtEnd {
                let (field, type) = try reader.tag()
                switch field {
                case 1: operation = try reader.varint(field, type)
                case 2: name = try reader.string(field, type)
                case 3: value = try reader.string(field, type)
                default: try reader.skip(type)
                }
            }
        }
        guard operation < operations.count else { throw ReadRequestError.operation(operation) }
        let cost = operation < 2 ? nil : PatternCost(value)
        let size = cost.map { $0.isAcceptable ? $0.compileSize : 0 } ?? 0
        try charge(size)
        defer { try? charge(-size) }
        do throws(RegularExpressionError) {
            return try LabelMatcher(
                name: name,
                operation: operations[Int(operation)],
                value: value
            )
        } catch {
            throw ReadRequestError.matcher(name: name, error)
        }
    }
}

/// Why a read request is invalid.
package enum ReadRequestError: Error, CustomStringConvertible {
    case programsTooLarge
    case compression(SnappyError)
    case message(WireError)
    /// A matcher has an unknown type.
    case operation(UInt64)
    case matcher(name: String, RegularExpressionError)

    package var description: String {
        switch self {
        case .programsTooLarge: "the regular expressions are too large together"
        case .compression(let error): error.description
        case .message(let error): error.description
        case .operation(let number): "unknown type of matcher: \(number)"
        case .matcher(let name, let error): "matcher of the label \"\(name)\": \(error)"
        }
    }
}

extension WireReader {
    /// Reads a field that is a message.
    fileprivate mutating func message<Value>(
        _ field: UInt32,
        _ type: UInt8,
        _ body: (inout WireReader) throws -> Value
    ) throws -> Value {
        try expect(WireType.lengthDelimited, found: type, field: field)
        let outerEnd = end
        end = try lengthDelimitedEnd()
        defer { end = outerEnd }
        return try body(&self)
    }

    fileprivate mutating func string(_ field: UInt32, _ type: UInt8) throws -> String {
        try message(field, type) { reader in
            var bytes: [UInt8] = []
            while !reader.isAtEnd {
                bytes.append(reader.nextByte)
                reader.move(to: reader.position + 1)
            }
            return String(decoding: bytes, as: UTF8.self)
        }
    }

    /// Appends the numbers of a field, packed or not.
    fileprivate mutating func varints(
        _ field: UInt32,
        _ type: UInt8,
        _ out: inout [UInt64]
    ) throws {
        guard type == WireType.lengthDelimited else {
            out.append(try varint(field, type))
            return
        }
        try message(field, type) { reader in
            while !reader.isAtEnd { out.append(try reader.varint()) }
        }
    }
}
