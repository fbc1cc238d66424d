extension Int64 {
    /// The quotient rounded towards negative infinity.
    ///
    /// - Precondition: `divisor` is positive.
    @inlinable package func flooredDivision(by divisor: Int64) -> Int64 {
        let (quotient, remainder) = quotientAndRemainder(dividingBy: divisor)
        return remainder < 0 ? quotient - 1 : quotient
    }
}
