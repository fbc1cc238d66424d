internal import ClusterInterface
internal import MetricsModel

/// Follows the retirement marks in the bucket, to decide whether a recovery can do without an object.
///
/// An object's mark lists its successors, which are the objects that replaced it. Successors may have marks too. A
/// marked object counts as replaced if every chain of successors ends at a usable object that has no mark. A recovery
/// never retires an object that has no mark, so the result does not depend on the order in which the recovery handles
/// objects.
struct RetirementMarks: Sendable {
    /// Tells whether the samples of the object with a key are available.
    typealias IsUsable = (String) async throws -> Bool

    /// The successors of each object, for the objects whose marks are intact and complete.
    ///
    /// A mark that lists the maximum number of successors may omit further successors, which could be damaged. So an
    /// object with such a mark counts as having no mark.
    private let marks: [ByteString: [String]]
    private let allSuccessors: Set<ByteString>

    /// Reads the marks of the objects with these keys.
    init(of keys: [String], in objects: any ObjectStore) async throws {
        let found = try await keys.mapTogether { key -> (ByteString, [String])? in
            do {
                return try await objects.document(
                    RetirementMark.self,
                    at: ObjectKeys.retirement(of: key)
                )
                .map { (ByteString(key), $0.successors) }
            } catch is DamagedDocument {
                return nil
            }
        }
        let intact = Dictionary(found.compactMap(\.self)) { first, _ in first }
        marks = intact.filter { $0.value.count < RetiredObject.maximumSuccessors }
        allSuccessors = Set(intact.values.joined().map { ByteString($0) })
    }

    func successors(of key: String) -> [String] { marks[ByteString(key)] ?? [] }

    /// Whether an object has replaced another one.
    func isSuccessor(_ key: String) -> Bool { allSuccessors.contains(ByteString(key)) }

    func isReplaced(_ key: String, isUsable: IsUsable) async throws -> Bool {
        guard marks[ByteString(key)] != nil else { return false }
        var covered: Set<ByteString> = []
        return try await isCovered(key, path: [], &covered, isUsable)
    }

    /// Whether every path along the marks from `key` ends at a usable object that has no mark.
    ///
    /// - Parameters:
    ///   - path: The objects whose marks have led to `key`. Marks can form a cycle, because a restored catalog may keep
    ///     a block and retire its successor.
    ///   - covered: The objects for which the answer is already known to be true.
    private func isCovered(
        _ key: String,
        path: [String],
        _ covered: inout Set<ByteString>,
        _ isUsable: IsUsable
    ) async throws -> Bool {
        if covered.contains(ByteString(key)) { return true }
        guard !path.contains(key) else { return false }
        if let successors = marks[ByteString(key)] {
            for successor in successors {
                guard try await isCovered(successor, path: path + [key], &covered, isUsable) else {
                    return false
                }
            }
        } else {
            guard try await isUsable(key) else { return false }
        }
        covered.insert(ByteString(key))
        return true
    }
}
