/// Reading of labels and other strings in JSON.
extension LabelList {
    /// The maximum size in bytes of an object with labels.
    private static var maximumObjectSize: Int { 1 << 20 }

    /// Reads an object of names and values, and returns its series key.
    mutating func takeKey(_ cursor: inout TextCursor) throws(LineFault) -> TextBytes {
        removeAll()
        let start = cursor.position
        try cursor.takeObject { name, cursor throws(LineFault) in
            guard cursor.position - start <= Self.maximumObjectSize else {
                throw cursor.fault("the labels have more than 1 MiB")
            }
            let name = try unescaped(name, at: cursor.position)
            let value = try unescaped(try cursor.takeJSONString(), at: cursor.position)
            try add(name, value, at: cursor.position)
        }
        return try key(at: start)
    }

    /// Reads a string; as a side effect, the labels collected so far are discarded.
    mutating func takeString(_ cursor: inout TextCursor) throws(LineFault) -> String {
        removeAll()
        return try unescaped(try cursor.takeJSONString(), at: cursor.position).string
    }

    private mutating func unescaped(
        _ text: TextBytes,
        at position: Int
    ) throws(LineFault) -> TextBytes {
        guard text.contains(.backslash) else { return text }
        var isValid = true
        // Unescaping never makes the text longer.
        let result = keep(atMost: text.count) { room in
            var (cursor, count) = (TextCursor(text), 0)
            while !cursor.isAtEnd, isValid {
                if !cursor.take("\\") {
                    room[count] = cursor.next
                    (count, cursor.position) = (count + 1, cursor.position + 1)
                } else if let scalar = cursor.takeJSONEscape() {
                    count = room[count...].update(from: scalar.utf8).index
                } else {
                    isValid = false
                }
            }
            return count
        }
        guard isValid else { throw LineFault("the string has an invalid escape", at: position) }
        return result
    }
}
