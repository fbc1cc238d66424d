internal import CHashing
internal import MetricsModel

/// The labels of a head's series, and for each label pair the series that have it.
///
/// Each series has a serial, a sequence number that identifies it in this index. Serials only grow, so postings stay
/// sorted when series are appended. A removed series leaves a dead serial behind until a ``LabelIndexRebuild`` replaces
/// the index. The labels of a series are stored as its shape (the set of names) and, for each name, the position of its
/// value among the values of that name: about one byte for each label.
struct LabelIndex: ~Copyable {
    var symbols = SymbolTable()
    var pairs = LabelPairs()
    var shapes = LabelShapes()
    /// For each series, its shape and the positions of its values, as varints.
    private var series = PagedTable<UInt8>(pageShift: 16)
    /// For each serial, the offset of its bytes in `series`.
    private var offsets = PagedTable<UInt32>(pageShift: 13)
    /// For each serial, the series' number; `dead` if the series was removed.
    private var numbers = PagedTable<UInt32>(pageShift: 13)
    private(set) var deadCount = 0
    /// The number of removed series that the checkpoint left out, if this index was restored from a checkpoint.
    ///
    /// These series have no serial, but their labels may still be in the tables.
    var lostCount = 0
    /// An upper bound on the size of any series key, in bytes.
    private(set) var largestKeySize = 0
    /// The total size in bytes of the keys of all live series.
    private var liveKeySize = 0
    /// The numbers of the label pairs of the most recently added series.
    ///
    /// They are kept to speed up adding the next series, which usually shares most of these pairs.
    private var latest: [UInt32] = []
    /// The numbers of the label pairs, and of the label names, of the series that is being added.
    private var newPairs: [UInt32] = []
    private var newNames: [UInt32] = []

    /// The maximum number of labels of a series, so that all its bytes fit into one page.
    static let maximumLabelCount = 10_000

    private static let dead = UInt32.max

    init() {}

    var serialCount: Int { numbers.count }

    /// Approximate number of bytes allocated.
    var size: Int {
        symbols.size + pairs.size + shapes.size + series.size + offsets.size + numbers.size
            + (latest.capacity + newPairs.capacity + newNames.capacity) * 4
    }

    /// Adds a series and returns its serial.
    ///
    /// - Parameters:
    ///   - key: A canonical series key.
    ///   - number: The series' number, which ``number(of:)`` will return.
    mutating func add(
        key: UnsafeBufferPointer<UInt8>,
        number: UInt32
    ) throws(HeadError) -> UInt32 {
        guard key.count <= symbols.room, serialCount < Int(Self.dead),
            series.count < Int(UInt32.max) - 2 * series.pageCapacity
        else { throw .full }
        intern(key)
        guard newPairs.count <= Self.maximumLabelCount else {
            throw .tooManyLabels(count: newPairs.count, limit: Self.maximumLabelCount)
        }
        let serial = UInt32(serialCount)
        for pair in newPairs { pairs.post(serial, to: pair) }
        offsets.append(appendSeries(shape: shapes.number(of: newNames)))
        numbers.append(number)
        note(keySize: key.count)
        swap(&latest, &newPairs)
        return serial
    }

    /// Finds or assigns the numbers of the labels in a key.
    private mutating func intern(_ key: UnsafeBufferPointer<UInt8>) {
        newPairs.removeAll(keepingCapacity: true)
        newNames.removeAll(keepingCapacity: true)
        var cursor = LabelCursor(key)
        var before = 0
        while let (name, value) = cursor.next() {
            var knownName: UInt32?
            // The labels of the key and those of the previous series (`latest`) are both sorted by name, so one pass
            // finds the labels that the two series share.
            while before < latest.count {
                let pair = pairs.pairs[Int(latest[before])]
                let symbol = pairs.names[Int(pair.name)].symbol
                let order = symbols.withBytes(of: symbol) { compareBytes($0, name) }
                if order > 0 { break }
                before += 1
                guard order == 0 else { continue }
                knownName = pair.name
                if symbols.withBytes(of: pair.value, { compareBytes($0, value) == 0 }) {
                    newPairs.append(latest[before - 1])
                }
                break
            }
            let number = knownName ?? pairs.internName(symbol: symbols.intern(name))
            newNames.append(number)
            guard newPairs.count < newNames.count else { continue }
            newPairs.append(pairs.internPair(name: number, value: symbols.intern(value)))
        }
    }

    /// Writes the labels of the series that is being added, and returns their offset.
    private mutating func appendSeries(shape: UInt32) -> UInt32 {
        var size = Varint.size(of: UInt64(shape))
        for pair in newPairs { size += Varint.size(of: UInt64(pairs.pairs[Int(pair)].place)) }
        return withUnsafeTemporaryAllocation(of: UInt8.self, capacity: size + 8) { scratch in
            guard let base = scratch.baseAddress else { preconditionFailure("\(size) bytes") }
            var position = Varint.write(shape, to: base)
            for pair in newPairs {
                position += Varint.write(pairs.pairs[Int(pair)].place, to: base + position)
            }
            return series.append(run: size) { $0.initialize(from: base, count: size) }
        }
    }

    /// Adds a series whose label names and values are already in the tables of this index.
    ///
    /// - Parameter labelPositions: The encoded labels of the series, as returned by ``labelPositions(of:)``.
    mutating func append(_ labelPositions: UnsafeRawBufferPointer, number: UInt32) {
        offsets.append(
            series.append(run: labelPositions.count) { target in
                UnsafeMutableRawBufferPointer(start: target, count: labelPositions.count)
                    .copyMemory(from: labelPositions)
            }
        )
        numbers.append(number)
        note(keySize: keySize(of: UInt32(serialCount - 1)))
    }

    private mutating func note(keySize: Int) {
        largestKeySize = max(largestKeySize, keySize)
        liveKeySize += keySize
    }

    /// A pointer to the encoded labels of a series, which begin with its shape number.
    func start(of serial: UInt32) -> UnsafePointer<UInt8> {
        UnsafePointer(series[offsets[serial].pointee])
    }

    mutating func remove(_ serial: UInt32) {
        numbers[serial].pointee = Self.dead
        deadCount += 1
        liveKeySize -= keySize(of: serial)
    }

    mutating func setNumber(_ number: UInt32, of serial: UInt32) {
        numbers[serial].pointee = number
    }

    /// The number of the series with a serial; nil if the series was removed.
    func number(of serial: UInt32) -> UInt32? {
        let number = numbers[serial].pointee
        return number == Self.dead ? nil : number
    }

    /// Calls the body with each label pair of a series, in order of names.
    @inline(__always)
    func visitPairs(of serial: UInt32, _ body: (UInt32) -> Void) {
        var position = UnsafePointer(series[offsets[serial].pointee])
        for name in shapes[Varint.read(&position)] {
            body(pairs.names[Int(name)].pairs[Int(Varint.read(&position))])
        }
    }

    /// Numbers of the names of a series' labels.
    func names(of serial: UInt32) -> [UInt32] {
        var position = UnsafePointer(series[offsets[serial].pointee])
        return shapes[Varint.read(&position)]
    }

    /// The series' value for a name, as its position among the values of that name.
    @inline(__always)
    func place(of serial: UInt32, name: UInt32) -> UInt32? {
        var position = UnsafePointer(series[offsets[serial].pointee])
        for candidate in shapes[Varint.read(&position)] {
            let place = Varint.read(&position)
            if candidate == name { return place }
        }
        return nil
    }

    /// The series' value for a label name, as its position among the values of that name.
    ///
    /// - Parameter positions: For each shape (set of label names), the index of the wanted name in that shape; see
    ///   ``LabelShapes/findPositions(of:into:)``.
    @inline(__always)
    func place(of serial: UInt32, at positions: [Int32]) -> UInt32? {
        var position = UnsafePointer(series[offsets[serial].pointee])
        let place = positions[Int(Varint.read(&position))]
        guard place >= 0 else { return nil }
        for _ in 0..<place { _ = Varint.read(&position) }
        return Varint.read(&position)
    }

    func labels(of serial: UInt32) -> Labels {
        let size = keySize(of: serial)
        let key = [UInt8](unsafeUninitializedCapacity: size) { target, count in
            writeKey(of: serial, to: target)
            count = size
        }
        return Labels(unchecked: key)
    }

    /// The size of the series' key in bytes.
    func keySize(of serial: UInt32) -> Int {
        var size = 0
        visitPairs(of: serial) { pair in
            let pair = pairs.pairs[Int(pair)]
            size += SeriesKey.size(
                nameCount: symbols.length(of: pairs.names[Int(pair.name)].symbol),
                valueCount: symbols.length(of: pair.value)
            )
        }
        return size
    }

    /// Writes the series' key into `target`, which must have room for ``keySize(of:)`` bytes.
    func writeKey(of serial: UInt32, to target: UnsafeMutableBufferPointer<UInt8>) {
        var position = 0
        visitPairs(of: serial) { pair in
            let pair = pairs.pairs[Int(pair)]
            let rest = UnsafeMutableBufferPointer(rebasing: target[position...])
            position += symbols.withBytes(of: pairs.names[Int(pair.name)].symbol) { name in
                symbols.withBytes(of: pair.value) { value in
                    SeriesKey.write(name: name, value: value, to: rest)
                }
            }
        }
    }

    /// Prefetches the series' number and the offset of its labels, which ``prefetchLabels(of:)`` needs.
    func prefetchPlace(of serial: UInt32) {
        engram_prefetch(offsets[serial])
        engram_prefetch(numbers[serial])
    }

    /// Prefetches the labels of a series.
    func prefetchLabels(of serial: UInt32) { engram_prefetch(series[offsets[serial].pointee]) }

    /// The number that identifies a label name; nil if no series has or had the name.
    func name(_ name: String) -> UInt32? {
        symbols.find(name).flatMap { pairs.name(symbol: $0) }
    }

    /// The number of the label pair with this name and value; nil if no series has or had the pair.
    func pair(name: UInt32, value: String) -> UInt32? {
        symbols.find(value).flatMap { pairs.pair(name: name, value: $0) }
    }

    /// Whether a rebuild would free most of the index.
    var isMostlyDead: Bool {
        let removedCount = deadCount + lostCount
        // A few removed series with long labels can hold most of the memory, so compare bytes as well as numbers of
        // series. The factor 2 allows for pages of the symbol table that are only half full.
        if removedCount > 0, symbols.textSize > 2 * liveKeySize + 1 << 20 { return true }
        return removedCount > 1024 && removedCount > serialCount - deadCount
    }
}
