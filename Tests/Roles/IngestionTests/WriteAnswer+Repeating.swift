import ClusterInterface

extension WriteAnswer {
    /// The same answer for a batch of which the ingester may have had some rows.
    func repeating(_ rows: [UInt32]) -> WriteAnswer {
        var answer = self
        answer.repeatedRows = rows
        return answer
    }
}
