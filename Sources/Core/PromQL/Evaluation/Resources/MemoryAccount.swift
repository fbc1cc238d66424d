internal import Synchronization

/// Counts the bytes that queries hold while they run.
///
/// The account of a query belongs to the account of its process: bytes that are charged count in both.
public final class MemoryAccount: Sendable {
    /// The name that appears in error messages.
    public let name: String
    /// The most bytes that may be held.
    public let limit: Int
    private let parent: MemoryAccount?
    /// Whether bytes may be held that the parent has no room for; they count in ``current`` already.
    private let mayExceed: (@Sendable () -> Bool)?
    private let held = Atomic(0)
    private let highest = Atomic(0)

    /// Creates an account.
    ///
    /// - Parameters:
    ///   - name: Usually the name of the setting, such as `querier.maxQueryMemory`.
    ///   - limit: The most bytes that may be held at the same time.
    ///   - parent: An account in which all bytes of this one count, too.
    public init(name: String, limit: Int, parent: MemoryAccount? = nil) {
        self.name = name
        self.limit = limit
        self.parent = parent
        mayExceed = nil
    }

    /// Creates an account whose bytes may exceed the limit of its parent for a short time.
    ///
    /// - Parameter mayExceed: Called when the parent has no room; returns whether it will have some soon.
    package init(
        name: String,
        limit: Int,
        parent: MemoryAccount,
        mayExceed: @escaping @Sendable () -> Bool
    ) {
        self.name = name
        self.limit = limit
        self.parent = parent
        self.mayExceed = mayExceed
    }

    deinit { parent?.release(held.load(ordering: .relaxed)) }

    /// An account without a limit.
    public static func unbounded() -> MemoryAccount { MemoryAccount(name: "memory", limit: .max) }

    /// Bytes held now.
    public var current: Int { held.load(ordering: .relaxed) }

    /// The most bytes that were held at the same time.
    public var peak: Int { highest.load(ordering: .relaxed) }

    /// Counts bytes before they are allocated.
    ///
    /// - Throws: An error if they exceed a limit; they are then not counted.
    public func charge(_ bytes: Int) throws(MemoryLimitExceeded) {
        let total = held.wrappingAdd(bytes, ordering: .relaxed).newValue
        guard total <= limit else {
            held.wrappingSubtract(bytes, ordering: .relaxed)
            throw MemoryLimitExceeded(name: name, limit: limit, needed: total)
        }
        do throws(MemoryLimitExceeded) {
            try parent?.charge(bytes)
        } catch {
            guard let mayExceed, mayExceed() else {
                held.wrappingSubtract(bytes, ordering: .relaxed)
                throw error
            }
            parent?.hold(bytes)
        }
        highest.max(total, ordering: .relaxed)
    }

    /// Counts bytes, whatever the limit is.
    private func hold(_ bytes: Int) {
        let total = held.wrappingAdd(bytes, ordering: .relaxed).newValue
        highest.max(total, ordering: .relaxed)
        parent?.hold(bytes)
    }

    public func release(_ bytes: Int) {
        held.wrappingSubtract(bytes, ordering: .relaxed)
        parent?.release(bytes)
    }
}

/// A query needs more memory than an account allows.
public struct MemoryLimitExceeded: Error, Hashable, Sendable, CustomStringConvertible {
    /// The account's name.
    public let name: String
    /// The most bytes that may be held at the same time.
    public let limit: Int
    /// The bytes that would have been held.
    public let needed: Int

    public var description: String {
        "query needs more memory than \(name) allows: \(needed) bytes at this point, the limit is \(limit); "
            + "ask for fewer series, a shorter range or a longer step"
    }
}
