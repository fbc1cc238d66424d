internal import CHashing
internal import MetricsModel

/// A hash table that maps fingerprints to series numbers.
///
/// It uses open addressing with linear probing, and eight slots fit in a cache line. A slot holds only 32 of the
/// fingerprint's 128 bits, so a search returns candidates. The caller compares the whole fingerprint with that in the
/// candidate's record, which the caller has to read anyway. In the rare case of a mismatch, the caller asks for the
/// next candidate.
///
/// The type is `Sendable` although it holds a pointer, because the index is the only owner of the slots and cannot be
/// copied.
struct FingerprintIndex: ~Copyable, @unchecked Sendable {
    private struct Slot {
        /// The lowest bits of the fingerprint; they determine the first slot to look at.
        var tag: UInt32 = 0
        /// The series' number plus one; 0 if the slot is free.
        var entry: UInt32 = 0
    }

    /// The position from which a search continues.
    struct Probe {
        fileprivate var index: Int
    }

    private var slots: UnsafeMutablePointer<Slot>
    /// The number of slots minus one; the number of slots is a power of two.
    private var mask: Int
    private(set) var count = 0
    private let secret = HashSecret()

    private static let smallestCapacity = 16

    init() {
        mask = Self.smallestCapacity - 1
        slots = Self.allocate(Self.smallestCapacity)
    }

    deinit { slots.deallocate() }

    /// Bytes allocated.
    var size: Int { (mask + 1) * MemoryLayout<Slot>.stride }

    /// Prefetches the slot that ``start(_:)`` will return.
    func prefetch(_ fingerprint: Fingerprint) {
        engram_prefetch(slots + home(Self.tag(fingerprint)))
    }

    /// Where the search for a fingerprint begins.
    @inline(__always)
    func start(_ fingerprint: Fingerprint) -> Probe { Probe(index: home(Self.tag(fingerprint))) }

    /// The number of the next series that may have the fingerprint; nil if there are no more candidates.
    @inline(__always)
    func next(_ fingerprint: Fingerprint, _ probe: inout Probe) -> UInt32? {
        let tag = Self.tag(fingerprint)
        while slots[probe.index].entry != 0 {
            let slot = slots[probe.index]
            probe.index = (probe.index &+ 1) & mask
            if slot.tag == tag { return slot.entry &- 1 }
        }
        return nil
    }

    /// Adds a fingerprint that is not in the index.
    ///
    /// - Parameter number: Less than `UInt32.max`.
    mutating func insert(_ fingerprint: Fingerprint, number: UInt32) {
        // The load factor is kept at or below 3/4, because probe sequences grow quickly beyond that.
        if (count + 1) * 4 > (mask + 1) * 3 { grow() }
        count += 1
        place(Slot(tag: Self.tag(fingerprint), entry: number + 1))
    }

    /// Removes a fingerprint if it is in the index, and moves later entries back so that no probe sequence is
    /// interrupted by the freed slot.
    mutating func remove(_ fingerprint: Fingerprint, number: UInt32) {
        var gap = home(Self.tag(fingerprint))
        while slots[gap].entry != number + 1 {
            guard slots[gap].entry != 0 else { return }
            gap = (gap + 1) & mask
        }
        count -= 1
        var index = (gap + 1) & mask
        while slots[index].entry != 0 {
            // An entry may move into the gap unless that would put it before its home slot, where probing begins.
            let distance = (index - home(slots[index].tag)) & mask
            if distance >= (index - gap) & mask {
                slots[gap] = slots[index]
                gap = index
            }
            index = (index + 1) & mask
        }
        slots[gap] = Slot()
    }

    private mutating func grow() {
        let old = slots
        let oldCapacity = mask + 1
        slots = Self.allocate(oldCapacity * 2)
        mask = oldCapacity * 2 - 1
        for index in 0..<oldCapacity where old[index].entry != 0 { place(old[index]) }
        old.deallocate()
    }

    private func place(_ slot: Slot) {
        var index = home(slot.tag)
        while slots[index].entry != 0 { index = (index &+ 1) & mask }
        slots[index] = slot
    }

    @inline(__always)
    private func home(_ tag: UInt32) -> Int { secret.mixed(UInt64(tag)) & mask }

    @inline(__always)
    private static func tag(_ fingerprint: Fingerprint) -> UInt32 {
        UInt32(truncatingIfNeeded: fingerprint.low)
    }

    private static func allocate(_ capacity: Int) -> UnsafeMutablePointer<Slot> {
        let slots = UnsafeMutableRawPointer.allocate(
            byteCount: capacity * MemoryLayout<Slot>.stride,
            alignment: 64
        ).bindMemory(to: Slot.self, capacity: capacity)
        slots.initialize(repeating: Slot(), count: capacity)
        return slots
    }
}
