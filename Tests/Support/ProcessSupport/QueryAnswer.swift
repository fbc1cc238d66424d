import Foundation
import TestSupport

/// The envelope of the query API, as far as tests compare it.
package struct QueryAnswer: Decodable, Sendable {
    package var status: String
    package var data: Result?
    package var errorType: String?
    package var error: String?
    package var warnings: [String]?

    package struct Result: Decodable, Sendable {
        package var resultType: String
        package var result: [Series]
    }

    package struct Series: Decodable, Equatable, Sendable {
        package var metric: [String: String]
        /// The value of a vector element.
        package var value: Point?
        /// The values of a matrix element.
        package var values: [Point]?

        /// The sort key of a series.
        package var sortKey: String {
            metric.sorted { $0.key < $1.key }.map { "\($0.key)=\($0.value)" }.joined(separator: ",")
        }
    }

    package struct Point: Decodable, Equatable, Sendable {
        /// Milliseconds since the Unix epoch.
        package var timestamp: Int64
        /// The text of the value.
        package var text: String

        package init(timestamp: Int64, text: String) {
            self.timestamp = timestamp
            self.text = text
        }

        package init(from decoder: any Decoder) throws {
            var pair = try decoder.unkeyedContainer()
            timestamp = Int64((try pair.decode(Double.self) * 1000).rounded())
            text = try pair.decode(String.self)
        }
    }
}

extension QueryAnswer {
    /// The series in a fixed order.
    package var sorted: [Series] {
        (data?.result ?? []).map { (key: $0.sortKey, series: $0) }.sorted { $0.key < $1.key }.map(
            \.series
        )
    }
}
