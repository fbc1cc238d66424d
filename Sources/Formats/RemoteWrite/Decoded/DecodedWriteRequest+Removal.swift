internal import MetricsModel

/// Methods that remove or read individual labels of series keys before the keys are hashed.
extension DecodedWriteRequest {
    /// Removes the label `name` from all rows, in place.
    ///
    /// In a canonical row, the search stops at `name`, and only the bytes before that label are moved. If a series has
    /// the label twice, both copies stay, and ``canonicalise(row:in:maximumLabels:)`` reports the duplicate. The label
    /// may also stay in a row that is not canonical: make that row canonical, and then remove the label again.
    ///
    /// - Parameter buffer: The bytes that were scanned.
    /// - Returns: How many rows had the label.
    @discardableResult
    public mutating func removeLabel(named name: [UInt8], from buffer: inout ReusableBuffer) -> Int
    {
        var count = 0
        for row in rows.indices where removeLabel(named: name, ofRow: row, from: &buffer) {
            count += 1
        }
        return count
    }

    /// Removes the label `name` from one row; see ``removeLabel(named:from:)``.
    ///
    /// - Returns: Whether the row had the label, so that its key has changed.
    @discardableResult
    @inline(__always)
    public mutating func removeLabel(
        named name: [UInt8],
        ofRow row: Int,
        from buffer: inout ReusableBuffer
    ) -> Bool {
        let offset = Int(rows[row].keyOffset)
        let size = Int(rows[row].keySize)
        let removed =
            offset + size <= bodySize
            ? Self.removeLabel(
                named: name,
                from: UnsafeMutableRawBufferPointer(
                    rebasing: buffer.mutableBytes[offset..<offset + size]
                )
            )
            : sideBuffer.withUnsafeMutableBytes { bytes in
                let start = offset - bodySize
                return Self.removeLabel(
                    named: name,
                    from: UnsafeMutableRawBufferPointer(rebasing: bytes[start..<start + size])
                )
            }
        guard removed > 0 else { return false }
        rows[row].keyOffset += UInt32(removed)
        rows[row].keySize -= UInt32(removed)
        return true
    }

    /// The values of some labels of a row, in the order of `names`.
    ///
    /// - Parameter body: The bytes that were scanned.
    public func values(
        of names: [[UInt8]],
        ofRow row: Int,
        in body: UnsafeRawBufferPointer
    ) -> [LabelValue] {
        withKey(ofRow: row, in: body) { key in
            key.withMemoryRebound(to: UInt8.self) { bytes in
                names.map { Self.value(of: $0, in: bytes) }
            }
        }
    }

    /// The value of a label.
    public enum LabelValue: Sendable, Equatable {
        case absent
        case text(String)
        /// The value is not UTF-8.
        case notText
    }

    private static func value(
        of name: [UInt8],
        in key: UnsafeBufferPointer<UInt8>
    ) -> LabelValue {
        name.withUnsafeBufferPointer { wanted in
            var cursor = LabelCursor(key)
            while let (found, value) = cursor.next() {
                guard compareBytes(found, wanted) == 0 else { continue }
                guard !value.isEmpty else { return .absent }
                return String(validating: value, as: UTF8.self).map(LabelValue.text) ?? .notText
            }
            return .absent
        }
    }

    /// Removes the label by moving the bytes before it towards the end of the key, so that they overwrite the label.
    ///
    /// - Returns: The size of the removed label in bytes, by which the start of the key has moved; 0 if there is no
    ///   such label.
    private static func removeLabel(
        named name: [UInt8],
        from key: UnsafeMutableRawBufferPointer
    ) -> Int {
        let place = UnsafeRawBufferPointer(key).withMemoryRebound(to: UInt8.self) { bytes in
            name.withUnsafeBufferPointer { Self.place(of: $0, in: bytes) }
        }
        guard !place.isEmpty, let base = key.baseAddress else { return 0 }
        base.advanced(by: place.count).copyMemory(from: base, byteCount: place.lowerBound)
        return place.count
    }

    /// The position of a label in a sorted key; empty if the label is absent or appears twice.
    private static func place(
        of name: UnsafeBufferPointer<UInt8>,
        in key: UnsafeBufferPointer<UInt8>
    ) -> Range<Int> {
        var cursor = LabelCursor(key)
        var begin = 0
        while let (found, _) = cursor.next() {
            let order = compareBytes(found, name)
            guard order < 0 else {
                guard order == 0 else { return 0..<0 }
                let place = begin..<cursor.position
                if let (next, _) = cursor.next(), compareBytes(next, name) == 0 { return 0..<0 }
                return place
            }
            begin = cursor.position
        }
        return 0..<0
    }
}
