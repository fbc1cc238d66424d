import MetricsModel
import Testing

@testable import AccessControl

@Suite struct MeshAccessTests {
    private static let hash = "Hash=" + String(repeating: "0a", count: 32)

    @Test(arguments: [
        // A header in the form that Istio's sidecar writes.
        (
            "By=spiffe://cluster.local/ns/engram/sa/default;\(hash);Subject=\"\";URI=spiffe://c/ns/a/sa/b",
            "spiffe://c/ns/a/sa/b"
        ),
        // Only the last element counts, because the last proxy added it. Earlier elements may come from the client.
        ("URI=spiffe://c/first,By=spiffe://c/x;URI=spiffe://c/last", "spiffe://c/last"),
        ("URI=spiffe://c/first, By=spiffe://c/x;URI=spiffe://c/last", "spiffe://c/last"),
        ("URI=spiffe://c/first,\(hash)", nil),
        (#"Subject="CN=a,O=\"b\";URI=spiffe://c/no";uri=spiffe://c/a;DNS=b"#, "spiffe://c/a"),
        (#"URI="spiffe://c/a;b""#, "spiffe://c/a;b"), ("URI=https://c/a", nil), ("URI=", nil),
        ("URI=spiffe://c/a;URI=spiffe://c/b", nil), ("", nil), ("URI", nil), ("=a", nil),
        ("URI=spiffe://c/a,", nil), ("URI=spiffe://c/a;", nil), (#"URI="spiffe://c/a"#, nil),
        (#"URI="spiffe://c/a"b"#, nil), (#"URI=spiffe://c/a"b""#, nil),
        // Swift would treat U+0600 and the following comma as one character.
        ("URI=spiffe://c/first;X=\u{600},URI=spiffe://c/last", "spiffe://c/last"),
        // The client leaves a quote open, so that its own element would swallow the element that the proxy appends.
        (#"URI=spiffe://c/admin;Subject=",\#(hash);Subject="";URI=spiffe://c/a"#, nil),
        (#"URI=spiffe://c/admin;Subject=",\#(hash);URI=spiffe://c/a"#, nil),
    ])
    func `the identity is in the last element`(header: String, identity: String?) {
        #expect(ForwardedCertificate(lastOf: header)?.identity == identity)
    }

    @Test(arguments: [
        ("spiffe://c/ns/a/* t read", "spiffe://c/ns/a/sa/b", "t"),
        ("spiffe://c/ns/a/* t read", "spiffe://c/ns/a/", "t"),
        ("spiffe://c/ns/a/* t read", "spiffe://c/ns/a", nil),
        ("spiffe://c/ns/a/* t read", "spiffe://c/ns/ab/sa/b", nil),
        ("spiffe://c/ns/a/* t read", "spiffe://d/ns/a/sa/b", nil),
        ("spiffe://c/ns/a/sa/b t|u read", "spiffe://c/ns/a/sa/b", "t u"),
        ("spiffe://c/ns/a/sa/b t read", "spiffe://c/ns/a/sa/b/c", nil),
        ("spiffe://c/ns/a/sa/b t read", "spiffe://c/ns/a/sa/B", nil),
        ("spiffe://c/K t read", "spiffe://c/\u{212A}", nil),
        ("spiffe://c/* * read", "spiffe://c/a", "all"),
        ("spiffe://c/ns/{tenant}/sa/b {tenant} read", "spiffe://c/ns/x/sa/b", "x"),
        ("spiffe://c/ns/{tenant}/sa/b {tenant} read", "spiffe://c/ns/x/sa/c", nil),
        ("spiffe://c/ns/{tenant}/* {tenant} read", "spiffe://c/ns//sa/b", nil),
        ("spiffe://c/ns/{tenant}/* {tenant} read", "spiffe://c/ns/../sa/b", nil),
        // A `*` in the identity gives access to a tenant named `*`, not to all tenants.
        ("spiffe://c/ns/{tenant}/* {tenant} read", "spiffe://c/ns/*/sa/b", "*"),
    ])
    func `a rule maps identities to tenants`(
        text: String,
        identity: String,
        tenants: String?
    ) throws {
        let rule = try MeshRule(text)
        #expect(rule.description == text)
        let caller = rule.caller(identity)
        switch caller?.tenants {
        case .only(let own)?: #expect(own.map(\.name).joined(separator: " ") == tenants)
        case .all?: #expect(tenants == "all")
        case nil: #expect(tenants == nil)
        }
        #expect(caller == nil || caller?.name == identity && caller?.scopes == [.read])
    }

    @Test(arguments: [
        "", "spiffe://c/a", "spiffe://c/a t", "spiffe://c/a t fly", "spiffe://c/a t read read",
        "spiffe://c/a read", "https://c/a t read", "spiffe://c t read", "spiffe:///a t read",
        "spiffe://c/a* t read", "spiffe://c/*/a t read", "spiffe://*/a t read",
        "spiffe://c/a t,u read",
        "spiffe://c/a t| read", "spiffe://c/a {tenant} read", "spiffe://c/{tenant} t read",
        "spiffe://c/{tenant}/{tenant} {tenant} read",
    ])
    func `other rules are refused`(text: String) {
        #expect(throws: MeshRule.Failure.self) { try MeshRule(text) }
    }

    @Test func `only the configured proxies are believed, and the first rule counts`() throws {
        var mesh = MeshAccess()
        mesh.proxies = ["127.0.0.6", "fd00::/8"].compactMap(IPNetwork.init)
        mesh.rules = [
            try MeshRule("spiffe://c/a t write"), try MeshRule("spiffe://c/* u read"),
        ]
        for peer in ["127.0.0.6", "::ffff:127.0.0.6", "fd12::1"] {
            let caller = try mesh.caller(forwarded: "URI=spiffe://c/a", by: peer, hasTLS: false)
            #expect(caller.scopes == [.write])
        }
        for peer in ["127.0.0.1", "fe00::1", "unknown", ""] {
            #expect(throws: AccessRefusal.unknownProxy) {
                try mesh.caller(forwarded: "URI=spiffe://c/a", by: peer, hasTLS: false)
            }
        }
        #expect(
            try mesh.caller(forwarded: "URI=spiffe://c/b", by: "fd00::", hasTLS: false).scopes == [
                .read
            ]
        )
        #expect(throws: AccessRefusal.noIdentity) {
            try mesh.caller(forwarded: "By=spiffe://c/a", by: "127.0.0.6", hasTLS: false)
        }
        #expect(throws: AccessRefusal.foreignIdentity("spiffe://d/a")) {
            try mesh.caller(forwarded: "URI=spiffe://d/a", by: "127.0.0.6", hasTLS: false)
        }
    }

    @Test(arguments: [
        ("10.0.0.0/8", "10.255.0.1", true), ("10.0.0.0/8", "11.0.0.1", false),
        ("10.1.2.3", "10.1.2.3", true), ("10.1.2.3", "10.1.2.2", false),
        ("0.0.0.0/0", "8.8.8.8", true), ("0.0.0.0/0", "::1", false), ("::/0", "::1", true),
        ("fd00:0:0:8000::/49", "fd00:0:0:8001::5", true),
        ("fd00:0:0:8000::/49", "fd00:0:0:7fff::5", false), ("10.0.0.0/8", "ten", false),
    ])
    func `a network has the addresses that begin like it`(
        network: String,
        address: String,
        isIn: Bool
    ) throws {
        #expect(try #require(IPNetwork(network)).contains(address) == isIn)
    }

    @Test func `other texts are no networks`() {
        for text in [
            "", "/8", "10.0.0.0/", "10.0.0.0/33", "10.0.0.0/-1", "10.0.0/8", "::/129", "a/8",
        ] {
            #expect(IPNetwork(text) == nil, "\(text)")
        }
    }

    @Test(arguments: [
        ("127.0.0.6", "127.0.0.6", true), ("127.0.0.6", "::ffff:127.0.0.6", true),
        ("::6", "::6", true), ("::/0", "::1", true), ("0.0.0.0/0", "127.0.0.1", true),
        ("10.0.0.0/8", "10.0.0.7", false), ("fd00::/8", "fd00::6", false),
    ])
    func `with TLS, a sidecar is not believed and another proxy is`(
        proxy: String,
        peer: String,
        isSidecar: Bool
    ) throws {
        var mesh = MeshAccess()
        mesh.proxies = [try #require(IPNetwork(proxy))]
        mesh.rules = [try MeshRule("spiffe://c/a t read")]
        #expect(mesh.hasSidecars == isSidecar)
        let result = Result { () throws(AccessRefusal) in
            try mesh.caller(forwarded: "URI=spiffe://c/a", by: peer, hasTLS: true).name
        }
        #expect(result == (isSidecar ? .failure(.sidecarWithTLS) : .success("spiffe://c/a")))
    }
}
