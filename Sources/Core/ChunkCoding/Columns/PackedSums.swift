/// Adds up numbers that ``BitPacking`` has stored, without unpacking them.
///
/// A 64-bit word holds a group of numbers. Adjacent numbers are first added in pairs, each in a field of twice the
/// width, which leaves room for carries. One multiplication then accumulates all pair sums in the highest bits.
struct PackedSums {
    let width: Int
    /// The binary logarithm of the number of values in a group.
    ///
    /// It is chosen so that a group fits into a 64-bit word, and the group's sum fits into twice the width of a value.
    private let groupShift: Int
    /// A mask that selects every second number of a group.
    private var everySecond: UInt64 = 0
    /// A factor that adds up all pair sums in the highest bits of the product; it has one bit set for each pair.
    private var multiplier: UInt64 = 0

    /// The maximum supported width in bits: two numbers must fit into one unaligned 64-bit load.
    static let widest = BitPacking.widestPacked / 2

    init(width: Int) {
        self.width = width
        groupShift =
            switch width {
            case 0: 7
            case 3...8: 3
            case 2, 9...14: 2
            default: 1
            }
        guard width > 0 else { return }
        for pair in 0..<1 &<< (groupShift &- 1) {
            everySecond |= (1 &<< width &- 1) &<< (2 &* pair &* width)
            multiplier |= 1 &<< (64 &- 2 &* (pair &+ 1) &* width)
        }
    }

    /// For each group of a frame, writes the sum of all numbers before that group to `sums`.
    ///
    /// It sums all groups, even those that are not needed, so that the loop's branches are predictable.
    ///
    /// - Parameters:
    ///   - packed: The packed numbers and at least eight more readable bytes.
    ///   - sums: Room for `count / 2 + 1` sums.
    @inline(never)
    func addUp(_ packed: UnsafeRawPointer, count: Int, into sums: UnsafeMutablePointer<Int64>) {
        @inline(__always) func addUp(_ word: (_ group: Int) -> UInt64) {
            var sum: Int64 = 0
            sums[0] = 0
            for group in 0..<count &>> groupShift {
                sum &+= total(of: word(group))
                sums[group &+ 1] = sum
            }
        }
        guard groupShift == 3 else { return addUp { word(of: packed, at: $0 &<< groupShift) } }
        // Each group of eight numbers starts on a byte boundary.
        addUp { UInt64(littleEndian: (packed + $0 &* width).loadUnaligned(as: UInt64.self)) }
    }

    /// The sum of the numbers before an index.
    ///
    /// - Parameter sums: The sums that ``addUp(_:count:into:)`` has written.
    @inline(__always)
    func sum(before index: Int, of packed: UnsafeRawPointer, _ sums: UnsafePointer<Int64>) -> Int64
    {
        let group = index &>> groupShift
        let first = group &<< groupShift
        let bits: UInt64 = 1 &<< ((index &- first) &* width) &- 1
        return sums[group] &+ total(of: word(of: packed, at: first) & bits)
    }

    @inline(__always)
    func number(at index: Int, of packed: UnsafeRawPointer) -> Int64 {
        Int64(bitPattern: word(of: packed, at: index)) & (1 &<< width &- 1)
    }

    @inline(__always)
    private func word(of packed: UnsafeRawPointer, at index: Int) -> UInt64 {
        let bit = index &* width
        return UInt64(littleEndian: (packed + bit &>> 3).loadUnaligned(as: UInt64.self))
            &>> (bit & 7)
    }

    @inline(__always)
    private func total(of group: UInt64) -> Int64 {
        let pairs = (group & everySecond) &+ (group &>> width & everySecond)
        return Int64(bitPattern: (pairs &* multiplier) &>> (64 &- 2 &* width))
    }
}
