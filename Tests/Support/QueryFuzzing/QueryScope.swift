/// Which part of the language is generated.
package enum QueryScope: Sendable {
    /// The whole language, with parameters at and beyond their limits.
    case everything
    /// What Prometheus 2.42 supports with the same meaning as Prometheus 3.
    ///
    /// Discontinuous operations, such as rounding, comparisons and ranking, are never applied to inexact values. No
    /// border of a window coincides with a sample of a ``DataSetGenerator``.
    case prometheus242
}
