extension Array {
    /// Checks in constant time whether one array is an unmodified copy of the other.
    ///
    /// Copies share their storage until one of them is modified. Equal arrays that were built separately are not copies,
    /// unless they are empty.
    func isCopy(of other: [Element]) -> Bool {
        guard count == other.count else { return false }
        guard !isEmpty else { return true }
        // The addresses are only compared, and both arrays are alive meanwhile.
        return withUnsafeBufferPointer { own in
            other.withUnsafeBufferPointer { $0.baseAddress == own.baseAddress }
        }
    }
}
