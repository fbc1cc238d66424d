import HTTPTypes
import Testing
import Yams

@testable import PrometheusAPI

@Suite struct OpenAPITests {
    private typealias Object = [String: Any]

    @Test func `the document describes every route with its parameters`() async throws {
        let node = TestNode()
        let routes = node.parts().sections.flatMap(\.routes).filter {
            !$0.paths[0].hasSuffix("openapi.yaml")
        }
        try await node.serve(authentication: .header) { client async throws in
            let answer = try await client.get("/prometheus/api/v1/openapi.yaml")
            #expect(answer.status == 200)
            let document = try #require(try Yams.load(yaml: answer.body) as? Object)
            #expect(document["openapi"] as? String == "3.1.0")
            let paths = try #require(document["paths"] as? [String: Object])
            #expect(Set(paths.keys) == Set(routes.map { $0.paths[0] }))
            var ids: Set<String> = []
            for route in routes {
                for method in route.methods {
                    let name = "\(method) \(route.paths[0])"
                    let operation = try #require(
                        paths[route.paths[0]]?[method.rawValue.lowercased()] as? Object,
                        "\(name)"
                    )
                    #expect(operation["summary"] as? String == route.summary)
                    #expect(
                        Self.parameters(operation) == Set(route.parameters.map(\.name)),
                        "\(name)"
                    )
                    #expect((operation["responses"] as? Object)?.count == route.answers.count)
                    ids.insert(try #require(operation["operationId"] as? String))
                }
            }
            #expect(ids.count == routes.reduce(0) { $0 + $1.methods.count })
        }
    }

    /// The names of all parameters, in the path, in the URL or in a form.
    private static func parameters(_ operation: Object) -> Set<String> {
        let listed = (operation["parameters"] as? [Object] ?? []).compactMap {
            $0["name"] as? String
        }
        let body = operation["requestBody"] as? Object
        let form = (body?["content"] as? Object)?.values.first as? Object
        let properties = (form?["schema"] as? Object)?["properties"] as? Object
        return Set(listed).union(properties.map { Array($0.keys) } ?? [])
    }
}
