internal import NIOCore
internal import Querying
internal import Synchronization

/// A temporary file for series data that the querier cannot hold in memory all at once.
final class ReadSpool: ScratchFile {
    private let file: SpoolFile
    private let size = Mutex(0)

    /// - Parameter directories: The candidate directories for the file, in order of preference.
    init(in directories: [String], _ memory: RequestMemory) throws(QueryError) {
        do throws(SpoolFile.Failure) {
            file = try SpoolFile(in: directories, claim: memory.spoolClaim)
        } catch {
            throw Self.error(error)
        }
    }

    func append(_ bytes: [UInt8]) throws -> Range<Int> {
        try size.withLock { size in
            do {
                try bytes.withUnsafeBytes { try file.append($0) }
            } catch let error as SpoolFile.Failure {
                throw Self.error(error)
            }
            defer { size += bytes.count }
            return size..<size + bytes.count
        }
    }

    func read(_ range: Range<Int>) throws -> [UInt8] {
        do {
            return Array(try file.read(range).readableBytesView)
        } catch {
            throw Self.error(error)
        }
    }

    private static func error(_ cause: any Error) -> QueryError {
        .unavailable("cannot use a file for the long answer: \(cause)")
    }
}
