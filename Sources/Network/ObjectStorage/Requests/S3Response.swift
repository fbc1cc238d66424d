internal import AsyncHTTPClient
internal import ClusterInterface
internal import Foundation
internal import NIOCore
internal import NIOHTTP1

/// Reads a response of a bucket, and throws ``AttemptFailure`` unless it is the expected response to the request.
struct S3Response {
    let response: HTTPClientResponse

    private static let maximumErrorSize = 64 << 10
    /// The maximum size of a list response, enough for 1000 keys of maximum length with every byte escaped.
    private static let maximumListSize = 4 << 20
    private static let maximumObjectSize = 16 << 20

    private var status: Int { Int(response.status.code) }

    /// Checks the response to a PUT.
    func confirmStored() async throws {
        _ = try await document(upTo: Self.maximumErrorSize)
        // Any web server may respond with 200, so require the `ETag` that S3 sends.
        guard response.headers.contains(name: "etag") else { throw Self.notS3 }
    }

    /// Checks the response to a DELETE.
    func confirmDeleted() async throws {
        do {
            _ = try await document(upTo: Self.maximumErrorSize)
        } catch let failure as AttemptFailure where failure.reason == .missing {
            return
        }
        if response.headers.first(name: "content-type")?.hasPrefix("text/html") == true,
            status != 204
        {
            throw Self.notS3
        }
    }

    /// Returns the body of a range request, and throws unless it has exactly the requested bytes.
    func bytes(in range: Range<Int>) async throws -> [UInt8] {
        guard status == 200 || status == 206 else { throw await failure() }
        let (sent, size) = try sentRange()
        guard sent == range else {
            if let size, size < range.upperBound {
                throw AttemptFailure(.missing, "it has \(size) bytes, not \(range.upperBound)")
            }
            throw AttemptFailure(
                .refusal,
                "it sends the bytes \(sent) instead of \(range); the service must support ranges"
            )
        }
        let bytes = try await body(upTo: range.count, reserving: range.count)
        guard let bytes, bytes.count == range.count else {
            throw AttemptFailure(.fault, "the response does not have the \(range.count) bytes")
        }
        return bytes
    }

    /// All bytes of a small object.
    func object() async throws -> [UInt8] {
        guard status == 200 else { throw await failure() }
        guard response.headers.contains(name: "etag") else { throw Self.notS3 }
        guard let bytes = try await body(upTo: Self.maximumObjectSize) else {
            throw AttemptFailure(.refusal, "it has more than \(Self.maximumObjectSize) bytes")
        }
        return bytes
    }

    /// A page of ListObjectsV2, with the prefix removed from the keys.
    ///
    /// - Parameter token: The continuation token of the request.
    func page(below prefix: String, from token: String?) async throws -> ObjectPage {
        let root: XMLElement?
        do {
            root = try await document(upTo: Self.maximumListSize)
        } catch let failure as AttemptFailure where failure.reason == .missing {
            // A list request contains no object key. So if the service reports a missing object, it has mistaken the
            // bucket name in the path for an object key.
            throw AttemptFailure(
                .refusal,
                "the bucket cannot be listed; objects.endpoint must not end with its name (\(failure.cause))"
            )
        }
        guard let list = root, list.name == "ListBucketResult" else {
            throw AttemptFailure(.fault, "the response is not a list; check objects.endpoint")
        }
        let isEncoded = list["EncodingType"]?.text == "url"
        var page = ObjectPage(objects: [], next: nil)
        for entry in list.children where entry.name == "Contents" {
            let written = entry["Key"]?.text
            let key =
                isEncoded ? written?.replacing("+", with: " ").removingPercentEncoding : written
            guard let key, key.utf8.starts(with: prefix.utf8),
                let size = entry["Size"].flatMap({ Int($0.text.trimmed) }), size >= 0
            else { throw AttemptFailure(.fault, "the list has an entry that is not valid") }
            let name = String(decoding: key.utf8.dropFirst(prefix.utf8.count), as: UTF8.self)
            // Skip the empty object that web consoles create to show the prefix as a folder.
            if !name.isEmpty { page.objects.append(ObjectPage.Object(key: name, size: size)) }
        }
        guard list["IsTruncated"]?.text.trimmed.lowercased() == "true" else { return page }
        page.next = list["NextContinuationToken"]?.text.nonEmpty
        guard page.next != nil, page.next.map({ Array($0.utf8) }) != token.map({ Array($0.utf8) })
        else {
            throw AttemptFailure(
                .refusal,
                "the list does not continue; the service must support ListObjectsV2"
            )
        }
        return page
    }

    /// Returns the whole body; nil if it has more than `limit` bytes.
    func body(upTo limit: Int, reserving capacity: Int = 0) async throws -> [UInt8]? {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(capacity)
        for try await buffer in response.body {
            guard buffer.readableBytes <= limit - bytes.count else { return nil }
            buffer.withUnsafeReadableBytes { bytes.append(contentsOf: $0) }
        }
        return bytes
    }

    private static let notS3 = AttemptFailure(
        .refusal,
        "the response is not one of S3; check objects.endpoint"
    )

    /// Parses the body of a successful response, or throws for an error response; nil if the body is not XML.
    private func document(upTo limit: Int) async throws -> XMLElement? {
        guard 200..<300 ~= status else { throw await failure() }
        let root = try await body(upTo: limit).flatMap(XMLElement.init(document:))
        guard root?.name != "Error" else {
            throw AttemptFailure(status: status, headers: response.headers, error: root)
        }
        return root
    }

    private func failure() async -> AttemptFailure {
        do {
            let error = try await body(upTo: Self.maximumErrorSize).flatMap(XMLElement.init)
            return AttemptFailure(status: status, headers: response.headers, error: error)
        } catch {
            let failure = AttemptFailure(status: status, headers: response.headers, error: nil)
            guard failure.reason == .refusal else { return failure }
            return AttemptFailure(.cutRefusal, "status \(status), and then the connection failed")
        }
    }

    /// The byte range that the response headers announce, and the size of the object if it is known.
    private func sentRange() throws(AttemptFailure) -> (range: Range<Int>, size: Int?) {
        if let text = response.headers.first(name: "content-range") {
            let numbers = text.split { " -/".contains($0) }.dropFirst().map { Int($0) }
            if numbers.count == 3, let first = numbers[0], let last = numbers[1], first <= last,
                last < .max
            {
                return (first..<last + 1, numbers[2])
            }
        } else if status == 200, response.headers.contains(name: "etag"),
            let size = response.headers.first(name: "content-length").flatMap({ Int($0) }),
            size >= 0
        {
            return (0..<size, size)
        }
        throw AttemptFailure(.refusal, "the response names no range; check objects.endpoint")
    }
}
