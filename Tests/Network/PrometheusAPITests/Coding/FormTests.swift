import HTTPTypes
import NIOCore
import Testing

@testable import PrometheusAPI

/// The bodies that parameters can be sent in.
@Suite struct FormTests {
    private static let multipart = """
        --b7\r
        Content-Disposition: form-data; name="query"\r
        \r
        1+1\r
        --b7\r
        content-disposition: form-data; name="time"; filename="t"\r
        Content-Type: text/plain\r
        \r
        5\r
        --b7--\r

        """

    /// Sends a query with this body, and checks its answer.
    private func expect(
        _ status: Int,
        _ text: String,
        for body: String,
        type: String?,
        coding: String? = nil
    ) async throws {
        try await TestNode().serve { client async throws in
            let answer = try await client.send(
                .post,
                "/prometheus/api/v1/query",
                body: ByteBuffer(string: body)
            ) {
                $0[.contentType] = type
                $0[.contentEncoding] = coding
            }
            #expect(answer.status == status)
            #expect(answer.body.contains(text), "\(answer.body)")
        }
    }

    @Test(arguments: [
        (multipart, "multipart/form-data; boundary=b7"),
        ("a preamble\r\n" + multipart, "Multipart/Form-Data; charset=utf-8; boundary=\"b7\""),
        ("query=1%2B1&time=5", "application/x-www-form-urlencoded; charset=UTF-8"),
        ("query=1%2B1&time=5", nil),
    ])
    func `forms of both kinds are read`(body: String, type: String?) async throws {
        try await expect(200, #""result":[5,"2"]"#, for: body, type: type)
    }

    @Test(arguments: [
        (
            #"{"query":"1+1"}"#, "application/json", nil,
            #"\"application/json\"; expected application/x-www-form-urlencoded or multipart/form-data"#
        ),
        ("query=1", "text/plain", nil, "text/plain"),
        ("query=1", "application/x-www-form-urlencoded", "gzip", "gzip"),
    ])
    func `other bodies are answered 415 with the types that are taken`(
        body: String,
        type: String,
        coding: String?,
        reason: String
    ) async throws {
        try await expect(415, reason, for: body, type: type, coding: coding)
    }

    @Test(arguments: [
        "", "--b7", "--b7\r\n\r\n1\r\n--b7--",
        "--b7\r\nContent-Disposition: form-data; name=\"query\"\r\n\r\n1+1",
        "--b7\r\nContent-Disposition: form-data\r\n\r\n1\r\n--b7--",
    ])
    func `a damaged form is refused`(body: String) {
        let fields = MultipartForm.fields(of: body.utf8, boundary: "b7")
        #expect(fields == nil)
    }

    @Test func `a form that ends at once has no fields, whatever follows`() {
        #expect(MultipartForm.fields(of: "--b7--x".utf8, boundary: "b7")?.count == 0)
    }

    @Test func `a body without content may have any type`() async throws {
        try await TestNode().serve { client async throws in
            let answer = try await client.send(.post, "/api/v1/query?query=1") {
                $0[.contentType] = "application/json"
            }
            #expect(answer.status == 200)
        }
    }
}
