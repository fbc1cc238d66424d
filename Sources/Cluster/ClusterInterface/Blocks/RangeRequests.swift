/// Plans the requests that read the wanted byte ranges of an object.
///
/// Nearby ranges are joined to save requests, and large ranges are split.
package enum RangeRequests {
    /// One range request, and the wanted ranges that it covers.
    package struct Request: Sendable, Equatable {
        /// Offsets in the object; never empty.
        package var bytes: Range<Int>
        package var parts: [Part]
    }

    /// Some or all bytes of a wanted range.
    package struct Part: Sendable, Equatable {
        /// The index of the wanted range.
        package var index: Int
        /// Offsets in the object.
        package var bytes: Range<Int>
    }

    /// The maximum size in bytes of a request; several concurrent requests are faster than one larger request.
    package static let maximumSize = 8 << 20
    /// The maximum gap in bytes between two ranges that are joined into one request.
    ///
    /// Reading such a gap takes a few milliseconds, while a separate request takes tens of milliseconds.
    package static let maximumGap = 256 << 10

    /// - Parameter ranges: The byte ranges, in any order; they may overlap or be empty.
    package static func plan(
        _ ranges: [Range<Int>],
        maximumSize: Int = maximumSize,
        maximumGap: Int = maximumGap
    ) -> [Request] {
        let parts = ranges.enumerated().flatMap { index, range in
            stride(from: range.lowerBound, to: range.upperBound, by: maximumSize).map {
                Part(index: index, bytes: $0..<min($0 + maximumSize, range.upperBound))
            }
        }
        var requests: [Request] = []
        for part in parts.sorted(by: { $0.bytes.lowerBound < $1.bytes.lowerBound }) {
            guard let last = requests.last?.bytes,
                part.bytes.lowerBound - last.upperBound <= maximumGap,
                part.bytes.upperBound - last.lowerBound <= maximumSize
            else {
                requests.append(Request(bytes: part.bytes, parts: [part]))
                continue
            }
            let end = max(last.upperBound, part.bytes.upperBound)
            requests[requests.count - 1].bytes = last.lowerBound..<end
            requests[requests.count - 1].parts.append(part)
        }
        return requests
    }
}
