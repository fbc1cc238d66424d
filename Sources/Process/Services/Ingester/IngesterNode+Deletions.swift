internal import ClusterInterface
internal import Ingestion
internal import PromQL

extension IngesterNode {
    /// Lets the ingester remove deleted series from memory; the selectors of deletion requests are PromQL.
    func readDeletions(from store: any DeletionStore) {
        ingester.readDeletions(from: store) { try Parser.parseSelector($0).matchers }
    }
}
