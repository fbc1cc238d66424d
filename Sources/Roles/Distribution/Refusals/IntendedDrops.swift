/// The data of a request that is dropped on purpose, by the tenant's settings.
///
/// Data is dropped because another HA replica has delivered it, because the tenant's own relabelling rules drop it, or
/// because the tenant keeps no exemplars. The sender has done nothing wrong, and counts the data as written.
public struct IntendedDrops: Sendable, Equatable {
    /// Samples, without native histograms.
    public internal(set) var samples = 0
    public internal(set) var histograms = 0
    public internal(set) var exemplars = 0
}
