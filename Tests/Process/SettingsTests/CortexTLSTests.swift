import Testing

@testable import Settings

/// What `engram convert` makes of certificates and keys.
@Suite struct CortexTLSTests {
    private static let server = "{cert_file: /c.pem, key_file: /k.pem, client_ca_file: /ca.pem}"
    private static let client =
        "{tls_cert_path: /c.pem, tls_key_path: /k.pem, tls_ca_path: /ca.pem}"

    @Test(arguments: [
        ("server: {http_tls_config: \(server)}", "http"),
        ("server: {grpc_tls_config: \(server)}", "rpc"),
        ("ingester_client: {grpc_client_config: \(client)}", "rpc"),
        ("ruler: {alertmanager_client: \(client)}", "rules"),
    ])
    func `the files of TLS are translated`(text: String, section: String) throws {
        let conversion = try CortexConversion(text)
        #expect(conversion["\(section).tlsCertificateFile"] == "/c.pem")
        #expect(conversion["\(section).tlsKeyFile"] == "/k.pem")
        #expect(conversion["\(section).tlsTrustRootsFile"] == "/ca.pem")
        #expect(conversion.leftOut == [])
    }

    @Test(arguments: [
        ("RequireAndVerifyClientCert", true, 0), ("RequireAnyClientCert", true, 1),
        ("VerifyClientCertIfGiven", false, 1), ("RequestClientCert", false, 1),
    ])
    func `clients need certificates only if they did before`(
        type: String,
        areNeeded: Bool,
        lineCount: Int
    ) throws {
        let conversion = try CortexConversion(
            """
            server:
              http_tls_config:
                client_auth_type: \(type)
                <<: \(Self.server)
            """
        )
        #expect(conversion["http.tlsCertificateFile"] == "/c.pem")
        #expect((conversion["http.tlsTrustRootsFile"] != nil) == areNeeded)
        #expect(conversion.leftOut.count == lineCount, "\(conversion.leftOut)")
    }

    @Test func `the client of ingesters adds only what their server lacks`() throws {
        let conversion = try CortexConversion(
            """
            ingester_client:
              grpc_client_config: {tls_cert_path: /client.pem, tls_ca_path: /ca.pem, tls_server_name: in}
            server: {grpc_tls_config: {cert_file: /c.pem, key_file: /k.pem, client_ca_file: ""}}
            """
        )
        #expect(conversion["rpc.tlsCertificateFile"] == "/c.pem")
        #expect(conversion["rpc.tlsTrustRootsFile"] == "/ca.pem")
        #expect(conversion["rpc.tlsServerName"] == "in")
        #expect(conversion.leftOut.count == 1)
        #expect(conversion.leftOut.first?.contains("tls_cert_path in file a, line 2") == true)
    }

    @Test func `a missing file is named, and TLS is not turned off`() throws {
        let conversion = try CortexConversion(
            "server: {grpc_tls_config: {cert_file: /c.pem, key_file: /k.pem}}"
        )
        #expect(conversion["rpc.tlsCertificateFile"] == "/c.pem")
        #expect(conversion.leftOut.count == 1)
        #expect(conversion.leftOut.first?.hasPrefix("rpc.tlsTrustRootsFile") == true)
    }
}
