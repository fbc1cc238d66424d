import Foundation

/// What a client expects of a part of an answer.
indirect enum JSONShape: Sendable {
    case text
    /// Exactly this string.
    case exactly(String)
    case number
    case flag
    /// A list, all elements of which have the shape.
    case list(JSONShape)
    /// A list of the given length, all elements of which have the shape.
    case elements(Int, JSONShape)
    /// An object with any keys.
    case map(JSONShape)
    /// An object that has these keys, and maybe others.
    case object([String: JSONShape])

    func fits(_ value: Any?) -> Bool {
        switch self {
        case .text: value is String
        case .exactly(let text): value as? String == text
        case .number: value is NSNumber || value is Int || value is Double
        case .flag: value is NSNumber || value is Bool
        case .list(let shape): (value as? [Any])?.allSatisfy(shape.fits) ?? false
        case .elements(let count, let shape):
            (value as? [Any]).map { $0.count == count && $0.allSatisfy(shape.fits) } ?? false
        case .map(let shape): (value as? [String: Any])?.values.allSatisfy(shape.fits) ?? false
        case .object(let members):
            (value as? [String: Any]).map { object in
                members.allSatisfy { $0.value.fits(object[$0.key]) }
            } ?? false
        }
    }
}
