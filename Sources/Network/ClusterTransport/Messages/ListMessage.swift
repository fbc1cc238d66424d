/// One piece of a response that consists of a list; a long list is sent in many pieces.
struct ListMessage<Item: ListItem>: WireMessage {
    static var kind: UInt8 { Item.listKind }

    var items: [Item]

    init(_ items: [Item]) { self.items = items }

    var bodySize: Int { items.reduce(4) { $0 + $1.encodedSize } }

    func write(into writer: inout RPCWriter) {
        writer.integer(UInt32(items.count))
        for item in items { item.write(into: &writer) }
    }

    init(from reader: inout RPCReader) throws(RPCMessageError) {
        let count = try reader.count(itemsOfAtLeast: Item.leastSize)
        items = []
        for _ in 0..<count { items.append(try Item(from: &reader)) }
    }
}

/// An element of a ``ListMessage``.
protocol ListItem: Sendable {
    /// The message kind that identifies a ``ListMessage`` with elements of this type.
    static var listKind: UInt8 { get }

    /// Size of the smallest element in bytes.
    static var leastSize: Int { get }

    var encodedSize: Int { get }

    func write(into writer: inout RPCWriter)

    init(from reader: inout RPCReader) throws(RPCMessageError)

    /// Splits the element into several of about `size` bytes each.
    func split(into size: Int) -> [Self]

    /// Appends the content of `next` if both elements are parts of one split element.
    ///
    /// - Returns: false if `next` does not continue this element.
    mutating func join(_ next: Self) -> Bool
}

extension ListItem {
    func split(into size: Int) -> [Self] { [self] }

    mutating func join(_ next: Self) -> Bool { false }
}

extension Array where Element: ListItem {
    /// Splits the list into pieces that are not much larger than `size`; an empty list has no pieces.
    func pieces(ofSize size: Int) -> [[Element]] {
        var pieces: [[Element]] = []
        var piece: [Element] = []
        var pieceSize = 0
        for item in self {
            for part in item.encodedSize > size ? item.split(into: size) : [item] {
                if pieceSize > 0, pieceSize + part.encodedSize > size {
                    pieces.append(piece)
                    piece = []
                    pieceSize = 0
                }
                piece.append(part)
                pieceSize += part.encodedSize
            }
        }
        if !piece.isEmpty { pieces.append(piece) }
        return pieces
    }

    /// Appends the next piece.
    mutating func appendPiece(_ piece: [Element]) {
        guard let first = piece.first else { return }
        if !isEmpty, self[count - 1].join(first) {
            append(contentsOf: piece.dropFirst())
        } else {
            append(contentsOf: piece)
        }
    }
}
