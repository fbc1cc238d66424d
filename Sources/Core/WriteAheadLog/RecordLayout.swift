internal import MetricsModel

/// The constants of the record format.
///
/// The first byte of a record has the format version in its high four bits, and the ``Kind`` in its low four bits.
enum RecordLayout {
    static let version: UInt8 = 1
    /// The version of records with samples.
    ///
    /// Version 1 stores samples in rows, not in columns. Versions 1 and 2 store each series key in full, not as a
    /// difference from the previous key.
    static let samplesVersion: UInt8 = 3

    enum Kind: UInt8 {
        case samples = 1
        case cutBegun = 2
        case cutFinished = 3
        /// Samples, some of which are not plain floats.
        case mixedSamples = 4
        case exemplars = 5
        case metadata = 6
        case removal = 7
        case withdrawal = 8

        /// The format version with which new records of this kind are written.
        var version: UInt8 {
            switch self {
            case .samples, .mixedSamples: samplesVersion
            case .cutBegun, .cutFinished, .exemplars, .metadata, .removal, .withdrawal:
                RecordLayout.version
            }
        }
    }

    static func head(_ kind: Kind) -> UInt8 { kind.version << 4 | kind.rawValue }

    /// The minimum size of a definition in bytes: reference, fingerprint and key size.
    static let minimumDefinitionSize: UInt64 = 18
    /// The maximum total number of bytes that the series keys of a record may share with their preceding keys.
    ///
    /// This limits the memory that is needed to decode a damaged record.
    static let maximumSharedSize = 64 << 20
    /// The minimum size of a sample in a version 1 record: reference, timestamp and value.
    static let minimumSampleSize: UInt64 = 10
    /// The minimum size of a sample that is not a plain float: reference, timestamp, kind and value.
    static let minimumOtherSize: UInt64 = 11

    /// The minimum size of a length-prefixed series key: one label whose name and value have one character each.
    static let minimumSeriesSize: UInt64 = 9
    /// The minimum size of an exemplar, including the index of its series.
    static let minimumExemplarSize = UInt64(ExemplarBytes.minimumSize) + 1
    /// The minimum size of a metadata entry, including its `lastSeen` time.
    static let minimumMetadataSize = UInt64(MetadataBytes.minimumSize) + 1

    /// Bits of the kind byte of a sample that is not a plain float.
    enum OtherKind {
        static let isHistogram: UInt8 = 1
        static let hasStart: UInt8 = 2
        static let known: UInt8 = isHistogram | hasStart
    }
}
