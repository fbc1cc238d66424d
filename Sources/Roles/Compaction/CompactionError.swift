public import ClusterInterface

/// Why blocks could not be merged.
///
/// The blocks stay as they are.
public enum CompactionError: Error, Equatable, CustomStringConvertible {
    /// The block has sections that this version does not know; a merge would lose their content.
    case foreignSections(block: BlockID, numbers: [UInt8])
    /// The bytes of a block cannot be read.
    case damaged(block: BlockID, cause: String)

    public var description: String {
        switch self {
        case .foreignSections(let block, let numbers):
            "block \(block) has sections \(numbers), which this version cannot merge; a newer version wrote it"
        case .damaged(let block, let cause): "block \(block) is damaged: \(cause)"
        }
    }
}
