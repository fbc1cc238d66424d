internal import Synchronization

/// The parent to which an account charges its bytes: another account, or the memory ledger of the process.
package protocol MemorySource: Sendable {
    func charge(_ bytes: Int) throws(MemoryLimitExceeded)
    func release(_ bytes: Int)
}

/// Counts the bytes that a query, or a part of it, holds while it runs.
///
/// The bytes are also charged to the parent account, until they are released or the account is deallocated.
public final class MemoryAccount: Sendable {
    /// The name that appears in error messages.
    public let name: String
    /// The maximum number of bytes that may be held.
    public let limit: Int
    private let source: (any MemorySource)?
    private let held = Atomic(0)
    private let highest = Atomic(0)

    /// Creates an account.
    ///
    /// - Parameters:
    ///   - name: Usually the name of the setting, such as `querier.maxQueryMemory`.
    ///   - limit: The maximum number of bytes that may be held at the same time.
    ///   - parent: An account to which all bytes of the new account are charged as well.
    public init(name: String, limit: Int, parent: MemoryAccount? = nil) {
        self.name = name
        self.limit = limit
        source = parent
    }

    package init(name: String, limit: Int, source: any MemorySource) {
        self.name = name
        self.limit = limit
        self.source = source
    }

    deinit { source?.release(held.load(ordering: .relaxed)) }

    /// An account without a limit.
    public static func unbounded() -> MemoryAccount { MemoryAccount(name: "memory", limit: .max) }

    /// Returns a child account for a part of the work; the child releases its bytes when it is deallocated.
    package func part() -> MemoryAccount { MemoryAccount(name: name, limit: .max, parent: self) }

    /// Bytes held now.
    public var current: Int { held.load(ordering: .relaxed) }

    /// The peak number of bytes that were held at the same time.
    public var peak: Int { highest.load(ordering: .relaxed) }

    /// Adds bytes to this account and its parents; call it before allocating them.
    ///
    /// - Throws: An error if the bytes would exceed the limit of this account or of a parent. Nothing is charged in
    ///   that case.
    public func charge(_ bytes: Int) throws(MemoryLimitExceeded) {
        let total = held.wrappingAdd(bytes, ordering: .relaxed).newValue
        do throws(MemoryLimitExceeded) {
            guard total <= limit else {
                throw MemoryLimitExceeded(name: name, limit: limit, needed: total)
            }
            try source?.charge(bytes)
        } catch {
            held.wrappingSubtract(bytes, ordering: .relaxed)
            throw error
        }
        highest.max(total, ordering: .relaxed)
    }

    public func release(_ bytes: Int) {
        held.wrappingSubtract(bytes, ordering: .relaxed)
        source?.release(bytes)
    }
}

extension MemoryAccount: MemorySource {}

/// A query needs more memory than an account allows.
public struct MemoryLimitExceeded: Error, Hashable, Sendable, CustomStringConvertible {
    /// The account's name.
    public let name: String
    /// The maximum number of bytes that may be held at the same time.
    public let limit: Int
    /// The total number of bytes that the account would have held if the charge had succeeded.
    public let needed: Int
    /// Describes what the tenant's memory is used for; empty if the limit is that of one query.
    private let holdings: String

    package init(name: String, limit: Int, needed: Int, holdings: String = "") {
        self.name = name
        self.limit = limit
        self.needed = needed
        self.holdings = holdings
    }

    public var description: String {
        "query needs more memory than \(name) allows: \(needed) bytes at this point, the limit is \(limit); "
            + (holdings.isEmpty ? "" : "\(holdings); ")
            + "ask for fewer series, a shorter range or a longer step"
    }
}
