internal import Glibc
internal import MetricsModel
package import YAMLCoding

/// Reads the files of a configuration.
package enum YAMLFile {
    /// Returns the bytes of a file.
    ///
    /// - Throws: ``ConfigurationError/fileUnreadable(path:reason:)`` if the file cannot be read or has more than
    ///   `maxSize` bytes.
    package static func read(_ path: String, maxSize: Int) throws(ConfigurationError) -> [UInt8] {
        let descriptor = open(path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else {
            throw .fileUnreadable(path: path, reason: String(cString: strerror(errno)))
        }
        defer { close(descriptor) }
        var bytes: [UInt8] = []
        var buffer = [UInt8](repeating: 0, count: 64 << 10)
        while true {
            let count = Glibc.read(descriptor, &buffer, buffer.count)
            if count < 0, errno == EINTR { continue }
            guard count >= 0 else {
                throw .fileUnreadable(path: path, reason: String(cString: strerror(errno)))
            }
            guard count > 0 else { return bytes }
            bytes.append(contentsOf: buffer[..<count])
            guard bytes.count <= maxSize else {
                throw .fileUnreadable(path: path, reason: "larger than \(maxSize) bytes")
            }
        }
    }

    /// The YAML document in the bytes of a file; nil if there is nothing in it.
    package static func document(
        in bytes: [UInt8],
        path: String,
        limits: YAMLLimits = .standard
    ) throws(ConfigurationError) -> YAMLNode? {
        do {
            return try YAMLReader.document(in: try FileText.decode(bytes), limits: limits)
        } catch {
            throw .fileMalformed(path: path, reason: "\(error)")
        }
    }
}
