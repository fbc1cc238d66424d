internal import MetricsModel

/// The labels of one series in a response.
///
/// `JSONDecoder` stores the members of an object under `String` keys. If two label names are canonically equivalent in
/// Unicode, it would lose one of them. Therefore the objects are turned into lists before they are decoded.
struct AnswerLabels: Decodable {
    let labels: Labels

    /// Reads a list in which each name is followed by its value.
    init(from decoder: any Decoder) throws {
        var texts = try decoder.unkeyedContainer()
        var pairs: [(String, String)] = []
        while !texts.isAtEnd {
            pairs.append((try texts.decode(String.self), try texts.decode(String.self)))
        }
        labels = Labels(pairs)
    }

    /// Returns the JSON with each `"metric":{"a":"1"}` replaced by `"metric":["a","1"]`.
    static func asLists(in json: [UInt8]) -> [UInt8] {
        var json = json
        var lastText = 0..<0
        var isInLabels = false
        var index = 0
        while index < json.count {
            switch Unicode.Scalar(json[index]) {
            case "\"":
                lastText = index + 1..<endOfText(in: json, from: index + 1)
                index = lastText.upperBound
            case "{" where json[lastText].elementsEqual("metric".utf8):
                json[index] = UInt8(ascii: "[")
                isInLabels = true
            case ":" where isInLabels: json[index] = UInt8(ascii: ",")
            case "}" where isInLabels:
                json[index] = UInt8(ascii: "]")
                isInLabels = false
            // Forget the last string after a comma or an opening bracket, because that string cannot be the key of the
            // next object. Only a colon and spaces may separate a key from its object.
            case ",", "[": lastText = 0..<0
            default: break
            }
            index += 1
        }
        return json
    }

    /// The index of the closing quote, or the end if there is none.
    private static func endOfText(in json: [UInt8], from start: Int) -> Int {
        var index = start
        while index < json.count, json[index] != UInt8(ascii: "\"") {
            index += json[index] == UInt8(ascii: "\\") ? 2 : 1
        }
        return min(index, json.count)
    }
}
