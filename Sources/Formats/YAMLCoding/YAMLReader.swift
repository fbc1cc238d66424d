internal import MetricsModel

/// Parses YAML; all YAML files and request bodies go through this reader.
///
/// Time and memory are linear in the size of the text and in ``YAMLLimits/maximumNodeCount``.
package struct YAMLReader {
    /// A value and its height, which is the number of levels of lists and mappings in the value, including itself.
    private typealias Measured = (node: YAMLNode, height: Int)

    /// The anchored value that an alias refers to.
    private struct Anchor {
        let value: Measured
        let nodeCount: Int
        let size: Int
    }

    private let parser: EventParser
    private let limits: YAMLLimits
    private var anchors: [ByteString: Anchor] = [:]
    /// The number of nodes so far, including those that aliases repeat.
    private var nodeCount = 0
    /// The total size in bytes of keys and scalars so far, including those that aliases repeat.
    private var size = 0
    /// The part of ``size`` that aliases repeat.
    private var repeatedSize = 0

    /// Reads a text with one document; empty documents may follow it.
    ///
    /// - Returns: nil if the document is empty or null.
    package static func document(
        in text: String,
        limits: YAMLLimits = .standard
    ) throws(YAMLError) -> YAMLNode? {
        var reader = YAMLReader(text, limits)
        let root = try reader.firstDocument()
        try reader.expectEnd()
        return root
    }

    /// Reads all documents of a text, except those that are empty or null; the limits apply to their total.
    package static func documents(
        in text: String,
        limits: YAMLLimits = .standard
    ) throws(YAMLError) -> [YAMLNode] {
        var reader = YAMLReader(text, limits)
        var roots: [YAMLNode] = []
        while case .documentStart = try reader.parser.next().kind,
            let root = try reader.value(depth: 0)?.node
        {
            _ = try reader.parser.next()
            if !root.isNull { roots.append(root) }
        }
        return roots
    }

    private init(_ text: String, _ limits: YAMLLimits) {
        parser = EventParser(text)
        self.limits = limits
    }

    private mutating func firstDocument() throws(YAMLError) -> YAMLNode? {
        guard case .documentStart = try parser.next().kind,
            let root = try value(depth: 0)?.node
        else { return nil }
        _ = try parser.next()
        return root.isNull ? nil : root
    }

    private func expectEnd() throws(YAMLError) {
        while case let start = try parser.next(), case .documentStart = start.kind {
            guard case .scalar(let text, .plain) = try parser.next().kind,
                YAMLNode.isSpellingOfNull(text)
            else { throw YAMLError(.secondDocument, at: start.position) }
            _ = try parser.next()
        }
    }

    /// Reads the next value; returns nil at the end of the enclosing list or mapping.
    ///
    /// - Parameter depth: The number of lists and mappings that enclose the value.
    private mutating func value(depth: Int) throws(YAMLError) -> Measured? {
        let event = try parser.next()
        let before = (nodeCount: nodeCount, size: size)
        let value: Measured
        switch event.kind {
        case .end, .endOfText, .documentStart: return nil
        case .alias(let name): return try alias(name, at: event.position, depth: depth)
        case .scalar(let text, let style):
            size += text.utf8.count
            value = (YAMLNode(.scalar(text, style), at: event.position), 0)
        case .sequenceStart: value = try sequence(at: event.position, depth: depth + 1)
        case .mappingStart: value = try mapping(at: event.position, depth: depth + 1)
        }
        try count(nodes: 1, at: event.position)
        if let name = event.anchor {
            anchors[name] = Anchor(
                value: value,
                nodeCount: nodeCount - before.nodeCount,
                size: size - before.size
            )
        }
        return value
    }

    private mutating func alias(
        _ name: ByteString,
        at position: YAMLPosition,
        depth: Int
    ) throws(YAMLError) -> Measured {
        // An anchor is known only once its value is complete, so no value can contain itself.
        guard let anchor = anchors[name] else { throw YAMLError(.aliasWithoutAnchor, at: position) }
        try check(depth: depth + anchor.value.height, at: position)
        try count(nodes: anchor.nodeCount, at: position)
        size += anchor.size
        repeatedSize += anchor.size
        guard repeatedSize <= limits.maximumRepeatedSize else {
            throw YAMLError(.tooMuchRepeated(limit: limits.maximumRepeatedSize), at: position)
        }
        return anchor.value
    }

    private mutating func sequence(
        at position: YAMLPosition,
        depth: Int
    ) throws(YAMLError) -> Measured {
        try check(depth: depth, at: position)
        var elements: [YAMLNode] = []
        var height = 1
        while let element = try value(depth: depth) {
            elements.append(element.node)
            height = max(height, element.height + 1)
        }
        return (YAMLNode(.sequence(elements), at: position), height)
    }

    /// Reads a mapping; for equal keys, its own entries override merged ones, and earlier merges override later ones.
    private mutating func mapping(
        at position: YAMLPosition,
        depth: Int
    ) throws(YAMLError) -> Measured {
        try check(depth: depth, at: position)
        var entries: [YAMLNode.Entry] = []
        var merged: [YAMLNode.Entry] = []
        var lines: [ByteString: Int] = [:]
        var height = 1
        while let key = try value(depth: depth)?.node, let value = try value(depth: depth) {
            guard case .scalar(let name, let style) = key.content else {
                throw YAMLError(.keyIsNotScalar, at: key.position)
            }
            if name == "<<", style == .plain {
                merged += try self.entries(toMerge: value.node, at: key.position)
                height = max(height, value.node.sequence == nil ? value.height : value.height - 1)
                continue
            }
            if let line = lines.updateValue(key.position.line, forKey: ByteString(name)) {
                let excerpt = MessageLimits.excerpt(name)
                throw YAMLError(.repeatedKey(key: excerpt, firstLine: line), at: key.position)
            }
            entries.append(YAMLNode.Entry(name, value.node, at: key.position))
            height = max(height, value.height + 1)
        }
        for var entry in merged where lines.updateValue(0, forKey: entry.key) == nil {
            entry.isMerged = true
            entries.append(entry)
        }
        return (YAMLNode(.mapping(entries), at: position), height)
    }

    /// Returns the entries that a merge key, such as `<<: *a` or `<<: [*a, *b]`, adds to a mapping.
    private mutating func entries(
        toMerge node: YAMLNode,
        at position: YAMLPosition
    ) throws(YAMLError) -> [YAMLNode.Entry] {
        var entries: [YAMLNode.Entry] = []
        for source in node.sequence ?? [node] where !source.isNull {
            guard let mapping = source.mapping else {
                throw YAMLError(.mergedValueIsNotMapping, at: position)
            }
            // The entries were counted when they were read, but each merge counts them again. Nested merge keys copy
            // the same entries many times, even without an alias, and the node limit must bound that work.
            try count(nodes: mapping.count, at: position)
            entries += mapping
        }
        return entries
    }

    private mutating func count(nodes: Int, at position: YAMLPosition) throws(YAMLError) {
        nodeCount += nodes
        guard nodeCount <= limits.maximumNodeCount else {
            throw YAMLError(.tooManyNodes(limit: limits.maximumNodeCount), at: position)
        }
    }

    private func check(depth: Int, at position: YAMLPosition) throws(YAMLError) {
        guard depth <= YAMLLimits.maximumDepth else {
            throw YAMLError(.tooDeep(limit: YAMLLimits.maximumDepth), at: position)
        }
    }
}
