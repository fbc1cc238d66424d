import JSONCoding
import MetricsModel
import Testing
import Traffic

@testable import NetworkFixtures
@testable import PrometheusAPI

@Suite struct ObjectiveRouteTests {
    private typealias Input = ServiceReportTests

    @Test func `requests that find no pod cost the budget of the workload behind their host`()
        async throws
    {
        let node = MeshNode()
        let lost = ["cart.shop", "other.shop"].map {
            Input.series([
                "destination_workload": "unknown", "response_code": "503", "response_flags": "UH",
                "destination_service": $0,
            ]) { $0 > -600 ? $0 + 600 : nil }
        }
        try await node.write(
            lost + [Input.series(["destination_workload": "cart-v1"]) { 1e6 + min($0, -600) }]
        )
        #expect(
            try await node.events(of: try MeshNode.objective("workload: shop/cart-v1")) == [
                7200, 600,
            ]
        )
        #expect(try await node.events(of: try MeshNode.objective("caller: web")) == [7800, 1200])
    }

    @Test func `parameters choose objectives, a month or a preview`() async throws {
        let node = MeshNode()
        try await node.write([Input.steady(1), Input.steady(1, ["response_code": "500"])])
        var api = try #require(node.parts.query)
        api.objectives = { _ in
            [
                ("a", try MeshNode.objective("total: a, bad: b")),
                ("b", try MeshNode.objective("workload: shop/cart")),
            ]
        }
        try await Client.serve(api.objectiveRoutes) { client in
            let cases: [(String, Int, [Double?])] = [
                ("", 200, [-49, nil]), ("workloads=true", 200, [-49]),
                ("namespace=a&name=o", 200, [nil]), ("month=2001-01", 200, [nil, nil]),
                ("preview=name:+p%0Aworkload:+cart%0Atarget:+75", 200, [-1]), ("name=p", 404, []),
                ("month=March", 400, []), ("preview=name:+p", 400, []),
                ("time=0&name=o", 200, [nil, nil]),
            ]
            for (parameters, status, left) in cases {
                let answer = try await client.get("/api/v1/objectives?" + parameters)
                let rows = try JSONReader.read(Array(answer.body.utf8))["data"]?.elements ?? []
                #expect(
                    answer.status == status && rows.map { $0["left"]?.number } == left,
                    "\(parameters): \(answer.body.prefix(300))"
                )
            }
        }
    }
}
