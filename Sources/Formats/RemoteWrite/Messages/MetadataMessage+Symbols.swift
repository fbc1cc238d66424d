package import MetricsModel

extension MetadataMessage {
    private enum SymbolField {
        static let kind: UInt32 = 1
        static let help: UInt32 = 3
        static let unit: UInt32 = 4
    }

    /// Decodes a metadata message of remote write 2.0.
    ///
    /// In that version, each metadata message belongs to a series, and refers to its texts by symbol number.
    ///
    /// - Parameters:
    ///   - range: The content of the message in the body. Not trusted.
    ///   - owner: The series that the message belongs to.
    ///   - symbols: The symbols of the request.
    init(
        _ range: Range<Int>,
        of owner: MetadataOwner,
        in body: UnsafeRawBufferPointer,
        symbols: RequestSymbols
    ) throws(MetadataFault) {
        var kindNumber: UInt64 = 0
        var help: UInt64 = 0
        var unit: UInt64 = 0
        do throws(WireError) {
            if var reader = WireReader(UnsafeRawBufferPointer(rebasing: body[range])) {
                while !reader.isAtEnd {
                    let (field, type) = try reader.tag()
                    switch field {
                    case SymbolField.kind: kindNumber = try reader.varint(field, type)
                    case SymbolField.help: help = try reader.varint(field, type)
                    case SymbolField.unit: unit = try reader.varint(field, type)
                    default: try reader.skip(type)
                    }
                }
            }
        } catch {
            throw .malformed(error)
        }
        guard owner.name != MetadataOwner.noName,
            let name = symbols.text(UInt64(owner.name), in: body)
        else { throw .nameMissing }
        let kind = Self.kind(kindNumber)
        try self.init(
            kind: kind,
            name: owner.isOfHistograms ? name : kind.family(of: name),
            help: try Self.text(help, in: body, symbols),
            unit: try Self.text(unit, in: body, symbols)
        )
    }

    private static func text(
        _ number: UInt64,
        in body: UnsafeRawBufferPointer,
        _ symbols: RequestSymbols
    ) throws(MetadataFault) -> UnsafeRawBufferPointer {
        // Symbol 0 is the empty text, even if the request has no symbols.
        guard number > 0 else { return UnsafeRawBufferPointer(rebasing: body[0..<0]) }
        guard let text = symbols.text(number, in: body) else {
            throw .malformed(
                WireError(.symbolOutOfRange(reference: number, count: symbols.count), at: 0)
            )
        }
        return text
    }
}

extension MetricMetadata.Kind {
    /// The name of the metric that a series belongs to, which is the series' name without a suffix such as `_bucket`.
    ///
    /// Only the suffixes of this metric type are removed. The name of a counter is left unchanged, because the series
    /// does not show whether `_total` is part of the metric's name.
    package func family(of name: UnsafeRawBufferPointer) -> UnsafeRawBufferPointer {
        let suffixes: [StaticString] =
            switch self {
            case .histogram: ["_bucket", "_count", "_sum"]
            case .gaugeHistogram: ["_bucket", "_gcount", "_gsum"]
            case .summary: ["_count", "_sum"]
            case .info: ["_info"]
            default: []
            }
        for suffix in suffixes {
            let size = suffix.utf8CodeUnitCount
            guard name.count > size else { continue }
            let rest = name.count - size
            if suffix.withUTF8Buffer({ name[rest...].elementsEqual($0) }) {
                return UnsafeRawBufferPointer(rebasing: name[..<rest])
            }
        }
        return name
    }
}
