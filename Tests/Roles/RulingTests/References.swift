import Foundation
import TestSupport

/// The reference files with the results of Prometheus, which are in a folder beside the checkout.
enum References {
    private static let folder =
        Checkout.file("../shared/rules").path + "/"

    static let exist = FileManager.default.fileExists(atPath: folder)
    static let comment = "no reference files at \(folder)"

    /// Reads a file with one JSON object in each line.
    static func cases<Case: Decodable>(_ name: String, _ type: Case.Type) throws -> [Case] {
        let text = try String(contentsOfFile: folder + name, encoding: .utf8)
        let decoder = JSONDecoder()
        decoder.keyDecodingStrategy = .convertFromSnakeCase
        return try text.split(separator: "\n").map {
            try decoder.decode(type, from: Data($0.utf8))
        }
    }
}
