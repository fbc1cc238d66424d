internal import ClusterInterface
internal import MetricsModel

/// Follows the retirement marks in the bucket, to decide whether a recovery can do without an object.
///
/// An object is replaced if every path along the marks ends at a usable object that has no mark. A recovery never
/// retires such an object, so the result does not depend on the order in which the recovery handles objects.
struct RetirementMarks {
    /// Tells whether queries can read the samples of the object with a key.
    typealias IsUsable = (String) async throws -> Bool

    private let objects: any ObjectStore
    /// The keys of the objects whose samples are known to be in usable objects.
    private var covered: Set<ByteString> = []

    init(_ objects: any ObjectStore) { self.objects = objects }

    /// The successors of an object; nil if its mark is missing or damaged.
    func successors(of key: String) async throws -> [String]? {
        do {
            return try await objects.document(
                RetirementMark.self,
                at: ObjectKeys.retirement(of: key)
            )?.successors
        } catch is DamagedDocument {
            return nil
        }
    }

    mutating func isReplaced(_ key: String, isUsable: IsUsable) async throws -> Bool {
        guard let successors = try await successors(of: key) else { return false }
        guard try await areCovered(successors, path: [key], isUsable) else { return false }
        covered.insert(ByteString(key))
        return true
    }

    /// - Parameter path: The objects whose marks have led to `keys`. Marks can form a cycle, because a restored catalog
    ///   may keep a block and retire its successor.
    private mutating func areCovered(
        _ keys: [String],
        path: [String],
        _ isUsable: IsUsable
    ) async throws -> Bool {
        for key in keys where !covered.contains(ByteString(key)) {
            guard !path.contains(key) else { return false }
            let isCovered =
                if let successors = try await successors(of: key) {
                    try await areCovered(successors, path: path + [key], isUsable)
                } else {
                    try await isUsable(key)
                }
            guard isCovered else { return false }
            covered.insert(ByteString(key))
        }
        return true
    }
}
