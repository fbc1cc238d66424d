import ClusterInterface
import MetricsModel

extension SeriesPages {
    /// Makes a page of each list.
    init(_ lists: [[SelectedSeries]], seed: TenantSeed) {
        self.init()
        for series in lists { append(SeriesPages(series, seed: seed)) }
    }
}
