internal import Foundation

/// The response of the query API, read from its JSON.
struct QueryAnswer: Decodable {
    struct Content: Decodable {
        let result: Result
        /// The plan, if it was requested.
        let explain: String?

        private enum CodingKeys: String, CodingKey {
            case resultType, result, explain, text
        }

        init(from decoder: any Decoder) throws {
            let values = try decoder.container(keyedBy: CodingKeys.self)
            // The server sends the plan both as a tree and as text; only the text is read here.
            explain =
                try values.decodeIfPresent(String.self, forKey: .text)
                ?? (try? values.decode(String.self, forKey: .explain))
            switch try values.decode(String.self, forKey: .resultType) {
            case "vector":
                result = .vector(try values.decode([Element].self, forKey: .result))
            case "explain": result = .none
            case "matrix": result = .matrix(try values.decode([Series].self, forKey: .result))
            case "scalar", "string":
                result = .single(try values.decode(FloatPoint.self, forKey: .result))
            case let type:
                throw DecodingError.dataCorruptedError(
                    forKey: .resultType,
                    in: values,
                    debugDescription: "unknown type \(type)"
                )
            }
        }
    }

    enum Result {
        /// Only the plan was asked for.
        case none
        /// A scalar or a string.
        case single(FloatPoint)
        case vector([Element])
        case matrix([Series])
    }

    struct Element: Decodable {
        let metric: AnswerLabels
        let value: FloatPoint?
        let histogram: HistogramPoint?
    }

    struct Series: Decodable {
        let metric: AnswerLabels
        let values: [FloatPoint]?
        let histograms: [HistogramPoint]?
    }

    /// A float sample, encoded as `[seconds, "text"]`.
    struct FloatPoint: Decodable {
        let time: Double
        let text: String

        init(from decoder: any Decoder) throws {
            var values = try decoder.unkeyedContainer()
            time = try values.decode(Double.self)
            text = try values.decode(String.self)
        }
    }

    /// A histogram sample, encoded as `[seconds, {…}]`.
    struct HistogramPoint: Decodable {
        let time: Double
        let count: String
        let sum: String
        let buckets: [Bucket]?

        private struct Body: Decodable {
            let count: String
            let sum: String
            let buckets: [Bucket]?
        }

        /// A histogram bucket, encoded as `[boundaries, "lower", "upper", "count"]`.
        struct Bucket: Decodable {
            let lower: String
            let upper: String
            let count: String

            init(from decoder: any Decoder) throws {
                var values = try decoder.unkeyedContainer()
                _ = try values.decode(Int.self)
                lower = try values.decode(String.self)
                upper = try values.decode(String.self)
                count = try values.decode(String.self)
            }
        }

        init(from decoder: any Decoder) throws {
            var values = try decoder.unkeyedContainer()
            time = try values.decode(Double.self)
            let body = try values.decode(Body.self)
            count = body.count
            sum = body.sum
            buckets = body.buckets
        }

        var text: String { "{count:\(count), sum:\(sum)}" }
    }

    let status: String
    let data: Content?
    let errorType: String?
    let error: String?
    let warnings: [String]?
    let infos: [String]?

    init(_ body: [UInt8]) throws {
        self = try JSONDecoder().decode(
            QueryAnswer.self,
            from: Data(AnswerLabels.asLists(in: body))
        )
    }
}
