/// Properties of a query that matter when the results of two servers are compared.
package struct QueryTraits: OptionSet, Sendable, Hashable {
    package let rawValue: UInt32

    package init(rawValue: UInt32) {
        self.rawValue = rawValue
    }

    /// Sums or means, whose last digits depend on the order of the terms and on whether compensated summation is used.
    package static let summation = QueryTraits(rawValue: 1 << 0)
    /// Functions of the mathematical library, whose last digit depends on the library.
    package static let mathLibrary = QueryTraits(rawValue: 1 << 1)
    /// Selects elements by value.
    ///
    /// If several are equal, any of them may be selected.
    package static let ranking = QueryTraits(rawValue: 1 << 2)
    /// A rate of something that does not behave like a counter.
    package static let rateOfOther = QueryTraits(rawValue: 1 << 3)
    /// `stddev` or `stdvar`, whose input may be a single infinite value or NaN.
    package static let variance = QueryTraits(rawValue: 1 << 4)
    /// A sign before a vector, which removes the name.
    package static let negation = QueryTraits(rawValue: 1 << 5)
    /// The operator `atan2`.
    package static let arcTangent = QueryTraits(rawValue: 1 << 6)
    /// A range function whose result can change from step to step although `@` fixes its window.
    ///
    /// This applies to `predict_linear`, and to functions with a computed scalar parameter.
    package static let pinnedWindow = QueryTraits(rawValue: 1 << 7)
    /// A minimum, a maximum or a quantile.
    ///
    /// If the input contains both 0 and −0, the result may be either of them.
    package static let extreme = QueryTraits(rawValue: 1 << 8)
    /// `deriv` or `predict_linear`.
    package static let regression = QueryTraits(rawValue: 1 << 9)
    /// `timestamp` of an argument that has both `@` and `offset`.
    package static let shiftedTimestamp = QueryTraits(rawValue: 1 << 10)
    /// A subquery whose step is longer than its range, so that the range may contain no evaluation time.
    package static let sparseSubquery = QueryTraits(rawValue: 1 << 11)
    /// A subquery around another subquery, with both `@` and `offset` inside.
    package static let nestedShift = QueryTraits(rawValue: 1 << 12)

    /// Values may differ in the last digits.
    package static let approximate: QueryTraits = [.summation, .mathLibrary]
}
