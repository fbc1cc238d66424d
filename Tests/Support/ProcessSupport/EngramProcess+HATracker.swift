import Foundation
import TestSupport

extension EngramProcess {
    /// The elected replica of the first HA cluster; nil before the first election.
    package func electedReplica() throws -> String? {
        struct Page: Decodable {
            struct Cluster: Decodable {
                var cluster: String
                var replica: String
            }
            var clusters: [Cluster]
        }
        let answer = try send(.get("/distributor/ha_tracker?format=json"))
        let page = try JSONDecoder().decode(Page.self, from: Data(answer.body))
        return page.clusters.first?.replica
    }
}
