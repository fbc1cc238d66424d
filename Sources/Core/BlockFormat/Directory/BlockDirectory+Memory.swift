extension BlockDirectory {
    package var labelNameCount: Int { labelNameBytes.count }

    /// The approximate size of the directory in memory, in bytes.
    ///
    /// The estimate allows 32 bytes of overhead for each array, in addition to its elements.
    public var memorySize: Int {
        let pages =
            labelPages.count + timestampPages.count + valuePages.count + digestPages.count
            + histogramPages.count + startPages.count
        let names = labelNameBytes.reduce(0) { $0 + $1.count + 40 }
        return metrics.reduce(pages * MemoryLayout<BlockPage>.stride + names + 512) {
            $0 + MemoryLayout<BlockMetric>.stride + 64 + $1.nameBytes.count
                + $1.labels.count * MemoryLayout<BlockMetric.LabelUse>.stride
        }
    }
}
