/// Writes remote-write 2.0 requests by hand, with strings as references into the symbol table.
package struct SymbolWriter: Sendable {
    /// One sample; a start timestamp of 0 is not written.
    package typealias StartedSample = (time: Int64, value: Double, start: Int64)

    private var numbers: [String: UInt64] = [:]
    private var symbols = WireWriter()
    private var series = WireWriter()

    package init() { _ = number(of: "") }

    /// Returns the reference of a string, and adds the string to the symbol table if it is new.
    package mutating func number(of text: String) -> UInt64 {
        if let number = numbers[text] { return number }
        let number = UInt64(numbers.count)
        numbers[text] = number
        symbols.message(4, Array(text.utf8))
        return number
    }

    /// The symbol references of labels, alternating between name and value.
    package mutating func numbers(of labels: [(String, String)]) -> [UInt64] {
        labels.flatMap { name, value in [number(of: name), number(of: value)] }
    }

    /// Adds a series; the closure writes the fields that follow the labels.
    package mutating func series(
        _ labels: [(String, String)],
        _ write: (inout WireWriter) -> Void
    ) {
        let references = numbers(of: labels)
        series.message(5) { series in
            series.references(1, references)
            write(&series)
        }
    }

    /// Adds a series of floats.
    package mutating func series(_ labels: [(String, String)], _ samples: [StartedSample]) {
        series(labels) { series in
            for sample in samples { series.started(sample.time, sample.value, sample.start) }
        }
    }

    /// Adds a series with metadata.
    package mutating func series(
        _ labels: [(String, String)],
        _ samples: [StartedSample],
        kind: UInt64,
        help: String,
        unit: String = ""
    ) {
        let (help, unit) = (number(of: help), number(of: unit))
        series(labels) { series in
            for sample in samples { series.started(sample.time, sample.value, sample.start) }
            series.seriesMetadata(kind: kind, help: help, unit: unit)
        }
    }

    /// Symbols first, as senders write them.
    package var bytes: [UInt8] { symbols.bytes + series.bytes }

    /// The message with the series before the symbols, which is equally valid.
    package var bytesWithSymbolsLast: [UInt8] { series.bytes + symbols.bytes }

    /// The bytes as a snappy block.
    package var compressed: [UInt8] { WireWriter(bytes).compressed }
}

/// Fields of remote write 2.0.
extension WireWriter {
    /// Packed numbers.
    package mutating func references(_ field: Int, _ numbers: [UInt64]) {
        var packed = WireWriter()
        for number in numbers { packed.varint(number) }
        message(field, packed.bytes)
    }

    /// A sample with a start timestamp, which is omitted if it is 0.
    package mutating func started(_ timestamp: Int64, _ value: Double, _ start: Int64) {
        message(2) { sample in
            sample.double(1, value)
            sample.number(2, UInt64(bitPattern: timestamp))
            if start != 0 { sample.number(3, UInt64(bitPattern: start)) }
        }
    }

    /// An integer histogram with one positive bucket, of schema 0, as a field of a series.
    package mutating func startedHistogram(_ timestamp: Int64, count: UInt64, start: Int64 = 0) {
        message(3) { histogram in
            histogram.number(1, count)
            histogram.double(3, Double(count))
            histogram.span(11, 0, 1)
            histogram.deltas(12, [Int64(count)])
            histogram.number(15, UInt64(bitPattern: timestamp))
            if start != 0 { histogram.number(17, UInt64(bitPattern: start)) }
        }
    }

    /// An exemplar whose labels are symbol references.
    package mutating func exemplar(references: [UInt64], _ timestamp: Int64, _ value: Double) {
        message(4) { exemplar in
            exemplar.references(1, references)
            exemplar.double(2, value)
            exemplar.number(3, UInt64(bitPattern: timestamp))
        }
    }

    /// Metadata of a series; zeros are left out.
    package mutating func seriesMetadata(kind: UInt64, help: UInt64 = 0, unit: UInt64 = 0) {
        message(5) { metadata in
            if kind != 0 { metadata.number(1, kind) }
            if help != 0 { metadata.number(3, help) }
            if unit != 0 { metadata.number(4, unit) }
        }
    }
}
