internal import MetricsModel

/// A rule that grants permissions to workloads in a service mesh, such as `spiffe://cluster.local/ns/team-a/* team-a
/// read write`.
///
/// A rule consists of an identity, tenants separated by `|`, and scopes. The identity may end with the wildcard `/*`.
///
/// One segment of the identity may be the placeholder `{tenant}`. The rule's list of tenants must then be `{tenant}`
/// too, and that segment of a workload's identity names the workload's tenant.
package struct MeshRule: Sendable, Equatable, CustomStringConvertible {
    package let description: String
    /// The slash-separated segments of the identity.
    private let parts: [ByteString]
    /// The tenants that the rule grants; nil if the identity names the tenant.
    private let tenants: Caller.Tenants?
    private let scopes: Set<Scope>

    private static let placeholder = "{tenant}"
    private static let scheme = "spiffe://"

    /// Why a text is not a rule.
    package struct Failure: Error, CustomStringConvertible {
        package let description: String
    }

    package init(_ text: String) throws(Failure) {
        let words = text.split(separator: " ").map(String.init)
        guard words.count >= 3 else {
            throw Failure(description: "expected an identity, a tenant and scopes")
        }
        self.parts = Self.parts(of: words[0])
        let parts = self.parts.map(\.string)
        guard words[0].hasPrefix(Self.scheme), parts.count > 3, !parts[2].isEmpty,
            !parts.dropLast().contains(where: { $0.contains("*") }),
            parts.last == "*" || parts.last?.contains("*") == false
        else {
            throw Failure(
                description: "expected an identity such as spiffe://cluster.local/ns/team-a/*"
            )
        }
        let placeholders = parts.count { $0 == Self.placeholder }
        guard placeholders == (words[1] == Self.placeholder ? 1 : 0) else {
            throw Failure(description: "expected \(Self.placeholder) in the identity and as tenant")
        }
        tenants = try placeholders == 1 ? nil : Self.tenants(words[1])
        scopes = Set(words[2...].compactMap(Scope.init))
        guard scopes.count == words.count - 2 else {
            let known = Scope.allCases.map(\.rawValue).joined(separator: ", ")
            throw Failure(description: "expected scopes once each, of \(known)")
        }
        description = words.joined(separator: " ")
    }

    /// - Returns: nil if the rule does not match this identity.
    func caller(_ identity: String) -> Caller? {
        let own = Self.parts(of: identity)
        let isOpen = parts.last == "*"
        guard isOpen ? own.count >= parts.count : own.count == parts.count else { return nil }
        var tenants = tenants
        for (part, own) in zip(isOpen ? parts.dropLast() : parts, own) where part != own {
            guard part.string == Self.placeholder, let tenant = try? TenantID(own.string) else {
                return nil
            }
            tenants = .only([tenant])
        }
        guard let tenants else { return nil }
        return Caller(name: identity, tenants: tenants, scopes: scopes)
    }

    private static func parts(of identity: String) -> [ByteString] {
        identity.utf8.split(separator: UInt8(ascii: "/"), omittingEmptySubsequences: false)
            .map { ByteString(String(decoding: $0, as: UTF8.self)) }
    }

    private static func tenants(_ text: String) throws(Failure) -> Caller.Tenants {
        guard text != Caller.Tenants.allName else { return .all }
        var tenants: [TenantID] = []
        for name in text.split(separator: "|", omittingEmptySubsequences: false) {
            do throws(TenantError) {
                tenants.append(try TenantID(String(name)))
            } catch {
                throw Failure(description: "\(error)")
            }
        }
        return .only(tenants)
    }
}
