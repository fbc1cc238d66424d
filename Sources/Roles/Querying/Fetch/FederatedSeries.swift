internal import MetricsModel
internal import PromQL

/// The series of one selector for several tenants, one tenant after the other.
struct FederatedSeries: SizedSource {
    private let tenants: [FetchedSeries]
    /// The index one past the last series of each tenant.
    private let ends: [Int]

    init(_ tenants: [FetchedSeries]) {
        self.tenants = tenants
        var ends: [Int] = []
        for tenant in tenants { ends.append((ends.last ?? 0) + tenant.count) }
        self.ends = ends
    }

    var count: Int { ends.last ?? 0 }

    var size: Int { tenants.reduce(0) { $0 + $1.size } }

    func labels(at index: Int) -> Labels {
        let (tenant, index) = place(index)
        return tenants[tenant].labels(at: index)
    }

    func read(_ index: Int, into columns: inout SampleColumns) throws {
        try read(index, needed: .all, into: &columns)
    }

    func read(_ index: Int, needed: NeededValues, into columns: inout SampleColumns) throws {
        let (tenant, index) = place(index)
        try tenants[tenant].read(index, needed: needed, into: &columns)
    }

    func read(_ index: Int, in windows: SampleWindows, into columns: inout SampleColumns) throws {
        let (tenant, index) = place(index)
        try tenants[tenant].read(index, in: windows, into: &columns)
    }

    func hasLabels(in names: LabelNameSet) -> Bool { tenants.contains { $0.hasLabels(in: names) } }

    var hasSummaries: Bool { tenants.contains(where: \.hasSummaries) }

    func read(
        _ index: Int,
        summarizing fact: SummaryFact,
        in windows: SampleWindows?,
        into columns: inout SampleColumns,
        omitted: inout [OmittedSamples]
    ) throws {
        let (tenant, index) = place(index)
        try tenants[tenant].read(
            index,
            summarizing: fact,
            in: windows,
            into: &columns,
            omitted: &omitted
        )
    }

    private func place(_ index: Int) -> (tenant: Int, index: Int) {
        let tenant = ends.firstIndex { index < $0 } ?? 0
        return (tenant, index - (tenant == 0 ? 0 : ends[tenant - 1]))
    }
}
