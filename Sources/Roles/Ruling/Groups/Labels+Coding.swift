public import MetricsModel

/// Labels are stored like a ``TextMap``.
extension Labels: Codable {
    public init(from decoder: any Decoder) throws { self = try TextMap(from: decoder).labels }

    public func encode(to encoder: any Encoder) throws { try TextMap(self).encode(to: encoder) }
}
