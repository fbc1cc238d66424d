internal import ClusterInterface
internal import MetricsModel

/// The request of the method `Read`.
struct ReplicaReadMessage: WireMessage, Equatable {
    static let kind: UInt8 = 15

    var read: ReplicaRead

    init(_ read: ReplicaRead) { self.read = read }

    /// The wire fields that encode `read.content`.
    private var fields: (content: UInt8, detail: ReplicaRead.Detail, labels: [String]) {
        switch read.content {
        case .samples(let detail): (0, detail, [])
        case .labelSets(let detail): (1, detail, [])
        case .newestSamples(let labels): (2, .all, labels)
        case .labelNames: (3, .all, [])
        case .labelValues(let name): (4, .all, [name])
        }
    }

    var bodySize: Int {
        SelectMessage(read.request).bodySize + 4 + ListMessage(fields.labels).bodySize + 4
            + 16 * fields.detail.fields.fingerprints.count
    }

    func write(into writer: inout RPCWriter) {
        let (content, detail, labels) = fields
        SelectMessage(read.request).write(into: &writer)
        writer.integer(UInt8(read.request.shards.numbers.lowerBound))
        writer.integer(UInt8(read.request.shards.numbers.upperBound))
        writer.integer(content)
        writer.integer(detail.fields.code)
        ListMessage(labels).write(into: &writer)
        writer.integer(UInt32(detail.fields.fingerprints.count))
        writer.fingerprints(detail.fields.fingerprints)
    }

    init(from reader: inout RPCReader) throws(RPCMessageError) {
        var request = try SelectMessage(from: &reader).request
        let (first, end) = (
            Int(try reader.integer(UInt8.self)), Int(try reader.integer(UInt8.self))
        )
        guard first <= end, end <= SeriesShards.all.numbers.upperBound else {
            throw .invalidField("end of shards", found: UInt64(end))
        }
        request.shards = SeriesShards(first..<end)
        let codes = (
            content: try reader.integer(UInt8.self), detail: try reader.integer(UInt8.self)
        )
        let labels = try ListMessage<String>(from: &reader).items
        let fingerprints = try reader.fingerprints(try reader.count(itemsOfAtLeast: 16))
        let details: [ReplicaRead.Detail] = [.all, .digestsOnly, .only(fingerprints)]
        guard let detail = details.first(where: { $0.fields.code == codes.detail }) else {
            throw .invalidField("detail", found: UInt64(codes.detail))
        }
        switch codes.content {
        case 0: read = ReplicaRead(request, .samples(detail))
        case 1: read = ReplicaRead(request, .labelSets(detail))
        case 2: read = ReplicaRead(request, .newestSamples(by: labels))
        case 3: read = ReplicaRead(request, .labelNames)
        case 4 where labels.count == 1: read = ReplicaRead(request, .labelValues(labels[0]))
        default: throw .invalidField("content", found: UInt64(codes.content))
        }
    }
}

extension ReplicaRead.Detail {
    fileprivate var fields: (code: UInt8, fingerprints: [Fingerprint]) {
        switch self {
        case .all: (0, [])
        case .digestsOnly: (1, [])
        case .only(let fingerprints): (2, fingerprints)
        }
    }
}
