internal import ClusterInterface
internal import JSONCoding
internal import MetricsModel

/// A small JSON object in the bucket; `docs/reference/formats/bucket.md` describes them all.
protocol BucketDocument {
    /// Decodes the document; returns nil if a member is missing or has the wrong type.
    init?(_ json: JSON)

    var json: JSON { get }
}

extension BucketDocument {
    private static var version: Int64 { 1 }

    /// Reads what ``bytes`` has written; nil if the bytes are damaged or have another version.
    init?(bytes: [UInt8]) {
        guard let json = try? JSONReader.read(bytes), json["version"]?.integer == Self.version,
            json["checksum"]?.string == Self.checksum(.object(json.members.dropLast()))
        else { return nil }
        self.init(json)
    }

    var bytes: [UInt8] {
        let content = JSON.object([JSON.Member("version", .integer(Self.version))] + json.members)
        return Array((content.appending(["checksum": Self.checksum(content)]).text() + "\n").utf8)
    }

    private static func checksum(_ json: JSON) -> String {
        BlockID(of: Array(json.text().utf8), tenant: .anonymous).description
    }
}

/// The error for an object that cannot be decoded as the document type that its key indicates.
struct DamagedDocument: Error, CustomStringConvertible {
    let key: String

    var description: String { "the object \(key) is damaged, or a newer version has written it" }
}

extension ObjectStore {
    /// - Returns: nil if there is no such object.
    /// - Throws: `ObjectStoreError`, ``DamagedDocument``.
    func document<Document: BucketDocument>(
        _: Document.Type,
        at key: String
    ) async throws -> Document? {
        do {
            guard let document = Document(bytes: try await readWhole(key)) else {
                throw DamagedDocument(key: key)
            }
            return document
        } catch let error as ObjectStoreError where error.kind == .missing {
            return nil
        }
    }
}

extension JSON {
    var integer: Int64? { if case .integer(let number) = self { number } else { nil } }
}
