package import MetricsModel

/// Builds and parses the object keys of one store in its bucket.
///
/// `docs/reference/formats/bucket.md` lists the keys.
///
/// Every upload of a block gets a new key. So an upload that completes late overwrites nothing, and deleting an object
/// cannot remove a later upload of the same block.
package struct ObjectKeys: Sendable, Equatable {
    /// The kind of object that a key names.
    package enum Kind: Sendable, Equatable {
        /// The bytes of a block.
        case block
        /// The description of a block, which a recovery reads to rebuild the catalog; the value is the key of the
        /// block's object.
        case description(String)
        /// The retirement mark of a block, which tells a recovery to skip the block; the value is the key of the
        /// block's object.
        case retirement(String)
        /// A deletion request; the value is its ``SeriesDeletion/name``.
        case deletion(String)
        /// A deletion request from a database that did not own the bucket; the value is its ``SeriesDeletion/name``.
        case unconfirmed(String)
        /// An ``AppliedRetention``.
        case retention
        /// An object that names a key prefix whose objects may be missing from bucket listings; see
        /// ``ObjectKeys/pointer(to:)``.
        case pointer(String)
        case probe
    }

    /// The prefix of all new keys.
    package let store: String
    /// The key prefixes that this store used before, and those of stores whose blocks it has recovered.
    package let formerStores: [String]

    /// The size of a sweep's name in bytes.
    package static let sweepNameSize = 16

    package init(store: String, formerStores: [String] = []) {
        self.store = store
        self.formerStores = formerStores
    }

    package func owns(store name: String) -> Bool { name == store || formerStores.contains(name) }

    /// The key of the object that says which database may change this store's objects.
    package var ownerMark: String { store + "/owner.json" }

    package func probe(random: UInt64) -> String {
        "\(store)/probes/\(BlockID.hexadecimal(random))"
    }

    package func deletion(named name: String) -> String { "\(store)/deletions/\(name).json" }

    package func retention(named name: String) -> String { "\(store)/retentions/\(name).json" }

    package var unconfirmedPrefix: String { store + "/unconfirmed/" }

    package func unconfirmed(named name: String) -> String { "\(unconfirmedPrefix)\(name).json" }

    /// The key of the pointer object for a block's folder; nil if the block appears in every listing of the bucket.
    ///
    /// Earlier versions put the blocks of the tenant `sweep` below the object ``sweepMark``. MinIO lists these blocks
    /// only when it is asked for the exact prefix of their day's folder, so a pointer object names each such folder.
    package static func pointer(to key: String) -> String? {
        let parts = key.split(separator: "/")
        return parts.count == 4 && parts[1] == "sweep"
            ? "\(parts[0])/unlisted/\(parts[2]).day" : nil
    }

    package static func description(of key: String) -> String { key + ".json" }

    package static func retirement(of key: String) -> String { key + ".retired" }

    /// The key of the object that holds the name of the newest sweep.
    package var sweepMark: String { store + "/sweep" }

    package static func sweepName(random: UInt64) -> String { BlockID.hexadecimal(random) }

    /// Parses the sweep name in the contents of ``sweepMark``; invalid contents give a name that no sweep has.
    package static func sweepName(in bytes: [UInt8]) -> String {
        bytes.allSatisfy(isHexadecimal) ? String(decoding: bytes, as: UTF8.self) : "unknown"
    }

    /// Returns the key for one upload of a block.
    ///
    /// The key includes the tenant and the block's day, counted from 1970, only to make it easier for people to read.
    package func key(for block: BlockRecord, random: UInt64) -> String {
        // MinIO does not list keys below an existing object such as `sweepMark`, so avoid that folder name.
        let name = block.tenant.name == "sweep" ? "sweep_" : block.tenant.name
        let tenant = name.utf8.map { Self.isPlain($0) ? $0 : UInt8(ascii: "_") }
        return
            "\(store)/\(String(decoding: tenant, as: UTF8.self))/\(block.range.start / 86_400_000)/"
            + "\(block.id)-\(BlockID.hexadecimal(random))"
    }

    /// Whether a key names a block object of this store, in the form that ``key(for:random:)`` returns.
    package func isOfBlock(_ key: String) -> Bool {
        Self.parse(key).map { $0.kind == .block && owns(store: $0.store) } ?? false
    }

    /// Parses a key into the prefix of its store and the kind of object.
    ///
    /// - Returns: nil for ``ownerMark`` and ``sweepMark``, and for keys that Engram does not write.
    package static func parse(_ key: String) -> (store: String, kind: Kind)? {
        let parts = key.utf8.split(separator: UInt8(ascii: "/"), omittingEmptySubsequences: false)
        guard (3...4).contains(parts.count),
            parts.dropLast().allSatisfy({ !$0.isEmpty && $0.allSatisfy(isPlain) })
        else { return nil }
        let name = parts[parts.count - 1].prefix { $0 != UInt8(ascii: ".") }
        let ending = key[name.endIndex...]
        let words = name.split(separator: UInt8(ascii: "-"), omittingEmptySubsequences: false)
        guard words.joined().allSatisfy(isHexadecimal) else { return nil }
        let store = String(decoding: parts[0], as: UTF8.self)
        let folder = parts.count == 3 ? String(decoding: parts[1], as: UTF8.self) : nil
        switch (folder, words.map(\.count), ending) {
        case (nil, [32, 16], ""): return (store, .block)
        case (nil, [32, 16], ".json"): return (store, .description(String(key[..<name.endIndex])))
        case (nil, [32, 16], ".retired"): return (store, .retirement(String(key[..<name.endIndex])))
        case ("deletions", [32], ".json"):
            return (store, .deletion(String(decoding: name, as: UTF8.self)))
        case ("unconfirmed", [32], ".json"):
            return (store, .unconfirmed(String(decoding: name, as: UTF8.self)))
        case ("retentions", [32], ".json"): return (store, .retention)
        case ("unlisted", _, ".day"):
            return (store, .pointer("\(store)/sweep/\(String(decoding: name, as: UTF8.self))/"))
        case ("probes", [16], ""): return (store, .probe)
        default: return nil
        }
    }

    /// Parses the key of a block object; in the returned tenant name, `_` stands for each special character.
    package static func block(in key: String) -> (tenant: String, times: TimeRange, id: BlockID)? {
        let parts = key.split(separator: "/")
        guard parse(key)?.kind == .block, let day = Int64(parts[2]),
            let high = UInt64(parts[3].prefix(16), radix: 16),
            let low = UInt64(parts[3].dropFirst(16).prefix(16), radix: 16)
        else { return nil }
        return (String(parts[1]), TimeRange(truncatedDay: day), BlockID(high: high, low: low))
    }

    private static func isPlain(_ byte: UInt8) -> Bool {
        switch Unicode.Scalar(byte) {
        case "0"..."9", "a"..."z", "A"..."Z", "-", "_": true
        default: false
        }
    }

    private static func isHexadecimal(_ byte: UInt8) -> Bool {
        switch Unicode.Scalar(byte) {
        case "0"..."9", "a"..."f": true
        default: false
        }
    }
}

extension TimeRange {
    /// Creates the range of block start times that belong to a day number.
    ///
    /// A block's day number is its start time divided by the length of a day, rounded towards zero.
    package init(truncatedDay day: Int64) {
        let length: Int64 = 86_400_000
        let day = min(max(day, .min / length + 1), .max / length - 1)
        self.init(start: (day < 0 ? day - 1 : day) * length, end: (day + 1) * length)
    }
}
