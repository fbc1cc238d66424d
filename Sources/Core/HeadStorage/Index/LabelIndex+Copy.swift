internal import MetricsModel

/// Copies and restores a label index: its tables, and for each series the positions of its labels in these tables.
///
/// The tables only grow, so each copy can begin where the last one ended.
extension LabelIndex {
    /// Copies what was added to the tables since the last copy.
    ///
    /// - Parameters:
    ///   - copied: The labels that earlier copies already contain.
    ///   - limit: The maximum number of strings, and of pairs, to copy in this call.
    /// - Returns: Whether the tables have now been copied completely.
    func copyTables(_ copied: inout CopiedLabels, limit: Int, to bytes: inout [UInt8]) -> Bool {
        let symbolEnd = min(symbols.count, copied.symbols + limit)
        bytes.appendVarint(UInt64(symbolEnd - copied.symbols))
        for symbol in copied.symbols..<symbolEnd {
            symbols.withBytes(of: UInt32(symbol)) { string in
                bytes.appendVarint(UInt64(string.count))
                bytes.append(contentsOf: string)
            }
        }
        copied.symbols = symbolEnd
        // Names, pairs and shapes depend on the strings, so they are copied only after all strings.
        let isWhole = symbolEnd == symbols.count
        let nameEnd = isWhole ? pairs.names.count : copied.names
        bytes.appendVarint(UInt64(nameEnd - copied.names))
        for name in pairs.names[copied.names..<nameEnd] { bytes.appendVarint(UInt64(name.symbol)) }
        copied.names = nameEnd
        let pairEnd = isWhole ? min(pairs.pairs.count, copied.pairs + limit) : copied.pairs
        bytes.appendVarint(UInt64(pairEnd - copied.pairs))
        for pair in pairs.pairs[copied.pairs..<pairEnd] {
            bytes.appendVarint(UInt64(pair.name))
            bytes.appendVarint(UInt64(pair.value))
        }
        copied.pairs = pairEnd
        let shapeEnd = isWhole ? shapes.count : copied.shapes
        bytes.appendVarint(UInt64(shapeEnd - copied.shapes))
        for shape in copied.shapes..<shapeEnd {
            let names = shapes[UInt32(shape)]
            bytes.appendVarint(UInt64(names.count))
            for name in names { bytes.appendVarint(UInt64(name)) }
        }
        copied.shapes = shapeEnd
        return isWhole && pairEnd == pairs.pairs.count
    }

    /// The encoded labels of a series: its shape number, then the position of each value among its label's values.
    func labelPositions(of serial: UInt32) -> UnsafeRawBufferPointer {
        let start = start(of: serial)
        var end = start
        for _ in shapes[Varint.read(&end)] { _ = Varint.read(&end) }
        return UnsafeRawBufferPointer(start: start, count: end - start)
    }

    // MARK: Reading

    /// Reads the entries that ``copyTables(_:limit:to:)`` has copied, and adds them to the tables.
    mutating func restoreTables(
        _ reader: inout ByteReader<StoredBytesError>
    ) throws(StoredBytesError) {
        for _ in 0..<(try reader.varint()) {
            let string = try reader.take(Int(clamping: try reader.varint()))
            guard string.count <= symbols.room,
                symbols.intern(string.assumingMemoryBound(to: UInt8.self)) == symbols.count - 1
            else { throw .invalidField("string", offset: reader.offset) }
        }
        for _ in 0..<(try reader.varint()) {
            let symbol = try reader.index(below: symbols.count)
            guard pairs.internName(symbol: UInt32(symbol)) == pairs.names.count - 1 else {
                throw .invalidField("name", offset: reader.offset)
            }
        }
        for _ in 0..<(try reader.varint()) {
            let name = UInt32(try reader.index(below: pairs.names.count))
            let value = UInt32(try reader.index(below: symbols.count))
            guard pairs.internPair(name: name, value: value) == pairs.pairs.count - 1 else {
                throw .invalidField("pair", offset: reader.offset)
            }
        }
        for _ in 0..<(try reader.varint()) {
            var names: [UInt32] = []
            for _ in 0..<(try reader.varint()) {
                names.append(UInt32(try reader.index(below: pairs.names.count)))
            }
            guard names.count <= Self.maximumLabelCount,
                shapes.number(of: names) == shapes.count - 1
            else { throw .invalidField("names", offset: reader.offset) }
        }
    }

    /// Adds a series from the bytes that ``labelPositions(of:)`` returned, and returns its serial.
    mutating func restore(
        _ reader: inout ByteReader<StoredBytesError>,
        number: UInt32
    ) throws(StoredBytesError) -> UInt32 {
        let start = reader.rest
        let before = reader.offset
        let serial = UInt32(serialCount)
        for name in shapes[UInt32(try reader.index(below: shapes.count))] {
            let known = pairs.names[Int(name)].pairs
            pairs.post(serial, to: known[try reader.index(below: known.count)])
        }
        append(UnsafeRawBufferPointer(rebasing: start[..<(reader.offset - before)]), number: number)
        return serial
    }
}

/// The progress of copying a label index: how many entries of each table have been copied.
public struct CopiedLabels: Sendable {
    fileprivate var symbols = 0
    fileprivate var names = 0
    fileprivate var pairs = 0
    fileprivate var shapes = 0

    public init() {}
}

extension ByteReader<StoredBytesError> {
    /// Reads a table index, and throws unless it is below `count`.
    fileprivate mutating func index(below count: Int) throws(StoredBytesError) -> Int {
        let index = try varint()
        guard index < UInt64(count) else { throw .invalidField("index", offset: offset) }
        return Int(index)
    }
}
