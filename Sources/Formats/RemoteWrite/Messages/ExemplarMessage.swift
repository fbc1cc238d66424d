public import MetricsModel

/// An `Exemplar` message of a remote-write request, decoded and checked.
///
/// Labels are sorted and empty ones removed, as for series.
public struct ExemplarMessage: Sendable {
    /// The exemplar, which satisfies ``Exemplar/isStorable``.
    public let exemplar: Exemplar

    /// The placeholder label that is stored for an exemplar without labels; responses omit it.
    ///
    /// An exemplar in a block, the log or an RPC message needs at least one label, because earlier versions of Engram
    /// refuse an exemplar without labels.
    package static let noLabels: Labels = ["__unlabeled__": "true"]

    private enum Field {
        static let labels: UInt32 = 1
        static let value: UInt32 = 2
        static let timestamp: UInt32 = 3
    }

    /// The maximum number of label bytes that are read; storable exemplars have far fewer.
    static let maximumLabelBytes = 4 * Exemplar.maximumKeySize

    /// - Parameter bytes: The content of the message. Not trusted.
    public init(_ bytes: UnsafeRawBufferPointer) throws(ExemplarFault) {
        var fields = Fields()
        do throws(WireError) {
            try fields.read(bytes)
        } catch {
            throw .malformed(error)
        }
        try self.init(
            labels: fields.labels,
            timestamp: fields.timestamp,
            value: fields.value
        )
    }

    /// - Parameter labels: Label fields of remote write 1.0. Not trusted, and read only up to ``maximumLabelBytes``.
    init(labels: [UInt8], timestamp: Int64, value: Double) throws(ExemplarFault) {
        guard timestamp != 0 else { throw .timestampMissing }
        guard labels.count <= Self.maximumLabelBytes else { throw .labelsTooLong(length: nil) }
        exemplar = Exemplar(labels: try Self.labels(labels), timestamp: timestamp, value: value)
    }

    /// The fields of the message, unchecked.
    private struct Fields {
        /// The encoded label fields, concatenated.
        var labels: [UInt8] = []
        var timestamp: Int64 = 0
        var value = 0.0

        mutating func read(_ bytes: UnsafeRawBufferPointer) throws(WireError) {
            guard var reader = WireReader(bytes) else { return }
            while !reader.isAtEnd {
                let start = reader.position
                let (field, type) = try reader.tag()
                switch field {
                case Field.labels:
                    try reader.expect(
                        WireReader.WireType.lengthDelimited,
                        found: type,
                        field: field
                    )
                    reader.move(to: try reader.lengthDelimitedEnd())
                    // Stop collecting labels once they exceed the limit, because the exemplar will be refused anyway.
                    guard labels.count <= ExemplarMessage.maximumLabelBytes else { continue }
                    labels.append(contentsOf: bytes[start..<reader.position])
                case Field.value: value = try reader.double(field, type)
                case Field.timestamp:
                    timestamp = Int64(bitPattern: try reader.varint(field, type))
                default: try reader.skip(type)
                }
            }
        }
    }

    private static func labels(_ bytes: [UInt8]) throws(ExemplarFault) -> Labels {
        let key: [UInt8]
        do throws(SeriesKeyError) {
            key = try bytes.span.withUnsafeBytes { (bytes) throws(SeriesKeyError) in
                try DecodedWriteRequest.rewrite(
                    bytes,
                    maximumLabels: Exemplar.maximumLabelLength
                )
            }
        } catch {
            switch error {
            case .malformed(let error): throw .malformed(error)
            case .tooManyLabels: throw .labelsTooLong(length: nil)
            case .emptyName: throw .labelsInvalid("a label has no name")
            case .duplicateName(let name): throw .labelsInvalid("label \"\(name)\" appears twice")
            }
        }
        let labels = Labels(unchecked: key)
        guard !labels.isEmpty else { return noLabels }
        let length = Exemplar.length(of: labels)
        guard length <= Exemplar.maximumLabelLength else { throw .labelsTooLong(length: length) }
        var isText = true
        labels.visitLabels { name, value in
            for text in [name, value] where (try? UTF8Span(validating: text.span)) == nil {
                isText = false
            }
        }
        guard isText else { throw .labelsInvalid("a label is not valid UTF-8") }
        return labels
    }
}

/// Why an exemplar is refused; the samples of its series are still stored.
public enum ExemplarFault: Error, Equatable, Sendable, CustomStringConvertible {
    /// The bytes are not a valid message; offsets count from its start.
    case malformed(WireError)
    /// Never thrown, because the labels of an exemplar are optional.
    case labelsMissing
    /// The labels are too long; `length` is their number of characters, or nil if they were too long to count.
    case labelsTooLong(length: Int?)
    /// A label is invalid, for the given reason.
    case labelsInvalid(String)
    /// The timestamp is missing or 0.
    case timestampMissing

    public var description: String {
        switch self {
        case .malformed(let error): "exemplar is malformed: \(error)"
        case .labelsMissing: "exemplar has no labels"
        case .labelsTooLong(let length):
            "labels of the exemplar have \(length.map(String.init) ?? "too many") characters, "
                + "limit \(Exemplar.maximumLabelLength)"
        case .labelsInvalid(let what): "labels of the exemplar are invalid: \(what)"
        case .timestampMissing: "exemplar has no timestamp"
        }
    }
}
