/// A list of numbers in a line of JSON, which is read in pieces.
struct JSONColumn {
    private(set) var isPresent = false
    private(set) var count = 0
    /// The number of elements that have not been returned yet, and the offset of the first of them in the line.
    private var rest = (count: 0, position: 0)

    /// Validates and counts all elements, and appends the first `pieceSize` of them to `piece`.
    @inline(__always)
    mutating func take<Element>(
        _ cursor: inout TextCursor,
        _ pieceSize: Int,
        into piece: inout [Element],
        _ element: (inout TextCursor) throws(LineFault) -> Element,
        _ didAdvance: () -> Void
    ) throws(LineFault) {
        guard !isPresent else { throw cursor.fault("the line has this member twice") }
        var count = 0
        try cursor.takeArray { cursor throws(LineFault) in
            if count == pieceSize { rest.position = cursor.position }
            let number = try element(&cursor)
            if count < pieceSize {
                piece.append(number)
            } else if count.isMultiple(of: pieceSize) {
                didAdvance()
            }
            count += 1
        }
        (isPresent, self.count, rest.count) = (true, count, max(count - pieceSize, 0))
    }

    @inline(__always)
    mutating func takeNext<Element>(
        _ pieceSize: Int,
        of line: TextBytes,
        into piece: inout [Element],
        _ element: (inout TextCursor) throws(LineFault) -> Element
    ) throws(LineFault) {
        var cursor = TextCursor(line)
        cursor.position = rest.position
        let count = min(rest.count, pieceSize)
        for _ in 0..<count {
            piece.append(try element(&cursor))
            _ = cursor.takeMark(",")
        }
        rest = (rest.count - count, cursor.position)
    }
}
