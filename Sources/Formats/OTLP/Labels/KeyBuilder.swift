/// Makes a canonical series key from attributes and shared labels.
///
/// Consecutive points usually have the same attribute keys in the same order, so label names are computed and sorted
/// only when the keys change.
struct KeyBuilder: ~Copyable {
    typealias Attribute = AttributeList.Attribute

    /// The label that an attribute becomes.
    private struct Slot {
        var name: Bytes
        /// The position of the attribute in its list.
        var index: Int
        /// Whether the next slot has the same label name.
        var collides = false
    }

    /// The result of ``build(_:_:)``.
    private(set) var key = ByteBuffer()
    private let joinsCollisions: Bool
    private var namer: LabelNamer
    private var names = TextArena()
    /// The attribute keys that the slots were built for; they point into the request.
    private var keys: [Bytes] = []
    /// The slots, sorted by label name and then by attribute key.
    private var slots: [Slot] = []
    private var joined = ByteBuffer()

    init(_ options: OTLPOptions) {
        joinsCollisions = options.translationStrategy.escapes
        namer = LabelNamer(options)
    }

    /// - Parameter shared: The labels of the resource, scope and metric, sorted by name.
    mutating func build(_ attributes: [Attribute], _ shared: [SharedLabels.Label]) throws(Fault) {
        if !hasSlots(for: attributes) { try makeSlots(for: attributes) }
        key.removeAll()
        var (position, next) = (0, 0)
        while position < slots.count {
            let slot = slots[position]
            var value = attributes[slot.index].value
            if slot.collides { value = resolveCollision(at: &position, among: attributes) }
            position += 1
            while next < shared.count {
                let label = shared[next]
                let order = label.name.order(to: slot.name)
                guard order <= 0 else { break }
                next += 1
                if order < 0 {
                    key.appendLabel(label.name, label.value)
                } else if label.overrides || value.isEmpty {
                    value = label.value
                }
            }
            key.appendLabel(slot.name, value)
        }
        for index in next..<shared.count {
            key.appendLabel(shared[index].name, shared[index].value)
        }
    }

    @inline(__always)
    private func hasSlots(for attributes: [Attribute]) -> Bool {
        guard attributes.count == keys.count, slots.count == keys.count else { return false }
        for index in attributes.indices where !attributes[index].key.equals(keys[index]) {
            return false
        }
        return true
    }

    @inline(never)
    private mutating func makeSlots(for attributes: [Attribute]) throws(Fault) {
        keys.removeAll(keepingCapacity: true)
        slots.removeAll(keepingCapacity: true)
        names.removeAll()
        for (index, attribute) in attributes.enumerated() {
            slots.append(Slot(name: try namer.name(of: attribute.key, in: &names), index: index))
        }
        slots.sort { left, right in
            let order = left.name.order(to: right.name)
            guard order == 0 else { return order < 0 }
            return attributes[left.index].key.order(to: attributes[right.index].key) < 0
        }
        for position in slots.indices.dropLast() {
            slots[position].collides = slots[position].name.equals(slots[position + 1].name)
        }
        for attribute in attributes { keys.append(attribute.key) }
    }

    /// Combines the values of attributes that map to the same label name, and moves `position` to their last slot.
    ///
    /// If names are escaped, different keys can map to one name, and their values are joined by semicolons. Without
    /// escaping, a collision means that the same key was sent twice, and the last value is used.
    @inline(never)
    private mutating func resolveCollision(
        at position: inout Int,
        among attributes: [Attribute]
    ) -> Bytes {
        joined.removeAll()
        while true {
            if !joinsCollisions { joined.removeAll() }
            if joined.count > 0 { joined.append(UInt8(ascii: ";")) }
            joined.append(attributes[slots[position].index].value)
            guard slots[position].collides else { return joined.bytes }
            position += 1
        }
    }
}
