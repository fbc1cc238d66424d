import Foundation

/// Times in milliseconds since the Unix epoch.
package enum Moment {
    package static var now: Int64 { Int64(Date().timeIntervalSince1970 * 1000) }

    /// A border between two 2 h windows, 4 to 6 hours ago.
    ///
    /// Load that starts there can run faster than the clock for hours before its samples are in the future.
    package static var windowBorder: Int64 { (now / 7_200_000 - 2) * 7_200_000 }
}
