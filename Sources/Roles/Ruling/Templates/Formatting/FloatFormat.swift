internal import Glibc
internal import MetricsModel

/// Formats floats with C's `printf`, which rounds exactly.
enum FloatFormat {
    /// Four significant digits, like `%.4g`.
    static func significant(_ value: Double) -> String {
        special(value) ?? formatted("%.4g", value)
    }

    static func special(_ value: Double) -> String? {
        if value.isNaN { return "NaN" }
        return value.isInfinite ? (value < 0 ? "-Inf" : "+Inf") : nil
    }

    /// - Parameter format: A `printf` format string with exactly one directive, which must be for a float.
    static func formatted(_ format: String, _ value: Double) -> String {
        let size = withVaList([value]) { vsnprintf(nil, 0, format, $0) }
        guard size > 0 else { return "" }
        return withUnsafeTemporaryAllocation(of: CChar.self, capacity: Int(size) + 1) { buffer in
            _ = withVaList([value]) { vsnprintf(buffer.baseAddress, buffer.count, format, $0) }
            return String(
                decoding: buffer.dropLast().lazy.map(UInt8.init(bitPattern:)),
                as: UTF8.self
            )
        }
    }
}
