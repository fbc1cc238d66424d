/// Stores each shape (the set of label names of a series) once; most series of a metric have the same shape.
struct LabelShapes {
    /// For each shape, the numbers of its label names, in the order in which they appear in a series key.
    private var shapes: [[UInt32]] = []
    private var numbers: [[UInt32]: UInt32] = [:]
    /// The last shape that was looked up, cached because the next series usually has the same shape.
    private var latest: UInt32 = 0

    /// Approximate number of bytes allocated.
    var size: Int { shapes.reduce(0) { $0 + 2 * (32 + $1.capacity * 4) } + numbers.capacity * 24 }

    var count: Int { shapes.count }

    /// The numbers of the label names in a shape.
    subscript(number: UInt32) -> [UInt32] { shapes[Int(number)] }

    /// Extends `positions`, which holds the index of the label `name` in each shape, to cover all shapes.
    ///
    /// The entry is −1 for a shape that lacks the name.
    func findPositions(of name: UInt32, into positions: inout [Int32]) {
        for shape in shapes[positions.count...] {
            positions.append(shape.firstIndex(of: name).map { Int32($0) } ?? -1)
        }
    }

    /// The number of a set of names; a new set gets the next number.
    mutating func number(of names: [UInt32]) -> UInt32 {
        if Int(latest) < shapes.count, shapes[Int(latest)] == names { return latest }
        if let known = numbers[names] {
            latest = known
            return known
        }
        latest = UInt32(shapes.count)
        shapes.append(names)
        numbers[names] = latest
        return latest
    }
}
