internal import HeadStorage

/// Maps the series references in a segment of the old log to series in the new head.
///
/// References are the series numbers of the old head, so they are dense. They are looked up in a paged array, without
/// hashing. A damaged, very large reference only lengthens the list of pages, because unused pages stay empty.
struct ReplayedReferences {
    private var segment: UInt64 = 0
    /// Pages that hold, for each reference, the number of its series plus one, or 0 if the reference has no series.
    ///
    /// A page without references is empty.
    private var pages: [[UInt32]] = []

    private static let pageBits: UInt32 = 10
    private static let pageSize = 1 << Int(pageBits)

    /// Maps a reference to a series; a new segment first clears all references, which are valid for one segment only.
    mutating func define(_ reference: UInt32, _ series: SeriesReference?, in segment: UInt64) {
        if segment != self.segment {
            self.segment = segment
            pages.removeAll(keepingCapacity: true)
        }
        let page = Int(reference >> Self.pageBits)
        if page >= pages.count {
            pages.append(contentsOf: repeatElement([], count: page + 1 - pages.count))
        }
        if pages[page].isEmpty { pages[page] = Array(repeating: 0, count: Self.pageSize) }
        pages[page][Int(reference) & (Self.pageSize - 1)] = series.map { $0.number + 1 } ?? 0
    }

    /// The series of each reference; nil if it has none.
    func series(of references: [UInt32], in segment: UInt64) -> [SeriesReference?] {
        guard segment == self.segment else { return references.map { _ in nil } }
        // Cache the page of the previous reference, because the references of a record usually lie in only a few pages.
        var number = -1
        var page: [UInt32] = []
        return references.map { reference in
            let wanted = Int(reference >> Self.pageBits)
            if wanted != number {
                number = wanted
                page = wanted < pages.count ? pages[wanted] : []
            }
            guard !page.isEmpty else { return nil }
            let entry = page[Int(reference) & (Self.pageSize - 1)]
            return entry == 0 ? nil : SeriesReference(number: entry - 1)
        }
    }

    subscript(reference: UInt32, in segment: UInt64) -> SeriesReference? {
        let page = Int(reference >> Self.pageBits)
        guard segment == self.segment, page < pages.count, !pages[page].isEmpty else { return nil }
        let number = pages[page][Int(reference) & (Self.pageSize - 1)]
        return number == 0 ? nil : SeriesReference(number: number - 1)
    }

    /// Updates the mapping for series that were renumbered.
    mutating func follow(_ moved: [SeriesReference: SeriesReference]) {
        guard !moved.isEmpty else { return }
        pages = pages.map { page in
            page.map { entry in
                guard entry > 0, let new = moved[SeriesReference(number: entry - 1)] else {
                    return entry
                }
                return new.number + 1
            }
        }
    }

    /// Frees the memory after the log is read.
    mutating func forget() { pages = [] }
}
