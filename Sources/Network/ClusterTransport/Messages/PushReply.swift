internal import ClusterInterface

/// A message from the server on the push stream.
enum PushReply: WireMessage, Equatable {
    /// The batch with this sequence number is stored, except for the rows and samples that the `WriteAnswer` lists as
    /// unknown or refused.
    case answer(sequence: UInt64, WriteAnswer)
    /// The batch with this sequence number failed, and might not have been stored.
    case failure(sequence: UInt64, RemoteFailure)
    /// The server is leaving: the client must stop sending on this stream and close it. Everything that was sent is
    /// still answered.
    case goodbye

    static let kind: UInt8 = 2

    private static let refusalSize = 9
    /// The size in bytes of the status, the sequence number, and the counts of unknown rows and refusals.
    private static let fixedSize = 1 + 8 + 8

    var bodySize: Int {
        switch self {
        case .answer(_, let answer):
            Self.fixedSize + (answer.receipt == nil ? 0 : 8) + answer.unknownRows.count * 4 + answer
                .refusals.count * Self.refusalSize
        case .failure(_, let failure): 1 + 8 + failure.bodySize
        case .goodbye: 1
        }
    }

    func write(into writer: inout RPCWriter) {
        switch self {
        case .answer(let sequence, let answer):
            writer.integer(UInt8(answer.receipt == nil ? 0 : 3))
            writer.integer(sequence)
            writer.integer(UInt32(answer.unknownRows.count))
            writer.integer(UInt32(answer.refusals.count))
            writer.column(answer.unknownRows)
            for refusal in answer.refusals {
                writer.integer(refusal.row)
                writer.integer(refusal.sample)
                writer.integer(refusal.reason.code)
            }
            if let receipt = answer.receipt { writer.integer(receipt) }
        case .failure(let sequence, let failure):
            writer.integer(UInt8(1))
            writer.integer(sequence)
            failure.write(into: &writer)
        case .goodbye: writer.integer(UInt8(2))
        }
    }

    init(from reader: inout RPCReader) throws(RPCMessageError) {
        let status = try reader.integer(UInt8.self)
        switch status {
        case 0, 3:
            let sequence = try reader.integer(UInt64.self)
            var answer = try Self.answer(from: &reader)
            if status == 3 { answer.receipt = try reader.integer(UInt64.self) }
            self = .answer(sequence: sequence, answer)
        case 1:
            let sequence = try reader.integer(UInt64.self)
            self = .failure(sequence: sequence, try RemoteFailure(from: &reader))
        case 2: self = .goodbye
        case 4... where reader.isNewer:
            // An unknown status comes from a newer version. Every reply except `goodbye` has a sequence number, so the
            // batch can still be identified. Treat the reply as a failure, so that the batch is sent again.
            let sequence = try reader.integer(UInt64.self)
            self = .failure(sequence: sequence, .other("a reply with the unknown status \(status)"))
        default: throw .invalidField("status", found: UInt64(status))
        }
    }

    private static func answer(from reader: inout RPCReader) throws(RPCMessageError) -> WriteAnswer
    {
        let unknownCount = Int(try reader.integer(UInt32.self))
        let refusalCount = Int(try reader.integer(UInt32.self))
        var answer = WriteAnswer()
        answer.unknownRows = try reader.column(unknownCount)
        try reader.check(refusalCount, itemsOfAtLeast: refusalSize)
        answer.refusals.reserveCapacity(refusalCount)
        for _ in 0..<refusalCount {
            let row = try reader.integer(UInt32.self)
            let sample = try reader.integer(UInt32.self)
            let code = try reader.integer(UInt8.self)
            // An unknown reason code still counts as a refusal; rejecting the reply would cause endless retries.
            answer.refusals.append(
                .init(row: row, sample: sample, reason: RefusalReason(code: code))
            )
        }
        return answer
    }
}
