package import MetricsModel

/// Copies the values of one label in slices, so that a costly matcher can test them while the head is not locked.
package struct ValueScan: Sendable {
    fileprivate let generation: UInt64
    fileprivate let name: UInt32
    /// The series whose values are copied; nil for all values of the label.
    fileprivate let serials: [UInt32]?
    /// The remaining indexes into `serials`, or the remaining value positions if `serials` is nil.
    fileprivate var rest: Range<Int>
    /// The positions of the values that were already copied; used only with `serials`, to skip duplicates.
    fileprivate var seen: Set<UInt32> = []
    fileprivate var bytes: [UInt8] = []
    fileprivate var ends: [Int] = []

    /// The limits of one slice: the number of series or values, and the approximate size in bytes.
    fileprivate static let slice = (count: 4096, size: 256 << 10)

    package var isFinished: Bool { rest.isEmpty }

    /// Calls the body with each value of the slice that was copied most recently.
    package func forEachValue(_ body: (UnsafeBufferPointer<UInt8>) throws -> Void) rethrows {
        try bytes.withUnsafeBufferPointer { bytes in
            var start = 0
            for end in ends {
                try body(UnsafeBufferPointer(rebasing: bytes[start..<end]))
                start = end
            }
        }
    }
}

extension Head {
    /// Begins a scan that copies a label's values.
    ///
    /// The scan covers every value that the label has in series that match `matchers`, and may include other values
    /// too.
    package func scanValues(of label: String, among matchers: [LabelMatcher]) -> ValueScan {
        guard let name = labelIndex.name(label) else {
            return ValueScan(generation: labelGeneration, name: 0, serials: nil, rest: 0..<0)
        }
        let count = labelIndex.pairs.names[Int(name)].pairs.count
        // If the label has only a few values, scan all of them. That is faster than first using the matchers to narrow
        // down the series.
        let named = matchers.filter { $0.literals != nil && !$0.matchesEmpty }
        var serials = count > 64 && !named.isEmpty ? labelIndex.candidates(for: named).serials : nil
        if serials?.count ?? 0 > 8 * count { serials = nil }
        let rest = 0..<(serials?.count ?? count)
        return ValueScan(generation: labelGeneration, name: name, serials: serials, rest: rest)
    }

    /// Copies the next slice of values.
    ///
    /// - Returns: False if the label index was rebuilt, so that the scan has to begin again.
    package func continueScan(_ scan: inout ValueScan) -> Bool {
        guard scan.generation == labelGeneration else { return false }
        scan.bytes.removeAll(keepingCapacity: true)
        scan.ends.removeAll(keepingCapacity: true)
        for index in scan.rest.prefix(ValueScan.slice.count) {
            guard scan.bytes.count < ValueScan.slice.size else { break }
            scan.rest.removeFirst()
            var place = UInt32(index)
            if let serial = scan.serials?[index] {
                guard let found = labelIndex.place(of: serial, name: scan.name),
                    scan.seen.insert(found).inserted
                else { continue }
                place = found
            }
            let pair = labelIndex.pairs.names[Int(scan.name)].pairs[Int(place)]
            labelIndex.symbols.withBytes(of: labelIndex.pairs.pairs[Int(pair)].value) {
                scan.bytes.append(contentsOf: $0)
            }
            scan.ends.append(scan.bytes.count)
        }
        return true
    }
}
