import AccessControl
import MetricsModel
import Testing

@Suite struct CallerTests {
    private static func tenants(_ names: String) throws -> [TenantID] {
        try names.split(separator: " ").map { try TenantID(String($0)) }
    }

    @Test(arguments: [
        // The columns are: the caller's own tenants, the tenants that the request names, the result on a single-tenant
        // route, and the result on a multi-tenant route. A result that begins with `!` is a refusal.
        ("a", "", "a", "a"),
        ("a", "a", "a", "a"),
        ("a", "b", "!foreign b", "!foreign b"),
        ("a b", "", "!unnamed", "a b"),
        ("a b", "b", "b", "b"),
        ("a b", "b a", "b a", "b a"),
        ("a b", "a c", "!foreign c", "!foreign c"),
        ("all", "", "!unnamed", "!unnamed"),
        ("all", "x", "x", "x"),
    ])
    func `a request is for the named tenants, if they are the caller's`(
        own: String,
        named: String,
        one: String,
        several: String
    ) throws {
        let caller = Caller(
            name: "t",
            tenants: own == "all" ? .all : .only(try Self.tenants(own)),
            scopes: []
        )
        for (isSingle, expected) in [(true, one), (false, several)] {
            let result: String
            do {
                result = try caller.tenants(named: Self.tenants(named), isSingle: isSingle)
                    .map(\.name).joined(separator: " ")
            } catch AccessRefusal.foreignTenant(let tenant) {
                result = "!foreign \(tenant)"
            } catch AccessRefusal.unnamedTenant {
                result = "!unnamed"
            }
            #expect(result == expected)
        }
    }

    @Test func `no scope includes another one`() throws {
        for own in Scope.allCases {
            let caller = Caller(name: "t", tenants: .all, scopes: [own])
            for wanted in Scope.allCases where wanted != own {
                #expect(throws: AccessRefusal.missingScope(wanted)) { try caller.require(wanted) }
            }
            try caller.require(own)
        }
    }
}
