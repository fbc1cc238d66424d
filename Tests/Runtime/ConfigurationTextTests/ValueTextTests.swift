import TestSupport
import Testing

@testable import ConfigurationText

@Suite struct ValueTextTests {
    @Test(arguments: [
        ("0", 0), ("0s", 0), ("24h", 86_400_000), ("15s", 15_000), ("1h30m", 5_400_000),
        ("100ms", 100), ("1m100ms", 60_100), ("2w", 1_209_600_000), ("1y", 31_536_000_000),
        ("30d", 2_592_000_000),
        ("9223372036854ms", 9_223_372_036_854),
    ])
    func `durations are read`(text: String, milliseconds: Int64) {
        #expect(ConfigurationDuration.parse(text) == .milliseconds(milliseconds))
    }

    @Test(arguments: [
        "", "1", "h", "-1s", "1.5h", " 1s", "1s ", "1h1h", "1m1h", "1H", "1s1",
        "9223372036855ms", "9223372036854775808ms", "9223372036854775807s",
        "106751991167d9223372036854775807ms",
    ])
    func `malformed durations are refused`(text: String) {
        #expect(ConfigurationDuration.parse(text) == nil)
    }

    @Test(arguments: [
        (0, "0"), (1, "1ms"), (86_400_000, "24h"), (172_800_000, "2d"), (90_061_001, "25h1m1s1ms"),
        (2_592_000_000, "30d"), (60_000, "1m"),
    ])
    func `durations are written in their shortest form`(milliseconds: Int64, text: String) {
        #expect(ConfigurationDuration.format(.milliseconds(milliseconds)) == text)
    }

    @Test func `written durations read back the same`() {
        var generator = SeededGenerator(seed: 7)
        for round in 0..<2000 {
            // All magnitudes are equally likely, so that every combination of units occurs.
            let value = Int64.random(in: 0...(1 << Int64(round % 43)), using: &generator)
            let duration = Duration.milliseconds(value)
            let text = ConfigurationDuration.format(duration)
            #expect(ConfigurationDuration.parse(text) == duration, "\(value) was written \(text)")
        }
    }

    @Test(arguments: [
        ("0", 0), ("17", 17), ("17B", 17), ("64KiB", 65_536), ("100MiB", 104_857_600),
        ("1GiB", 1 << 30), ("1MB", 1_000_000), ("5KB", 5000), ("2GB", 2_000_000_000),
    ])
    func `sizes are read, and written so that they read back`(text: String, bytes: Int) {
        let size = ByteCount(text)
        #expect(size?.bytes == bytes)
        #expect(size.flatMap { ByteCount($0.description) } == size)
    }

    @Test(arguments: ["", "B", "MiB", "-1", "1.5MiB", "1 MiB", "1mib", "9999999999GiB", "1MiBB"])
    func `malformed sizes are refused`(text: String) {
        #expect(ByteCount(text) == nil)
    }

    @Test(arguments: [
        ("127.0.0.1:9009", "127.0.0.1", 9009), (":0", "", 0), ("[::1]:80", "::1", 80),
        ("ingester-1.local:65535", "ingester-1.local", 65_535),
    ])
    func `addresses are read`(text: String, host: String, port: Int) {
        #expect(NetworkAddress(text) == NetworkAddress(host: host, port: port))
    }

    @Test(arguments: ["", "9009", "host", "host:", "host:65536", "::1:80", "[]:1", "a b:1", "h:+1"])
    func `malformed addresses are refused`(text: String) {
        #expect(NetworkAddress(text) == nil)
    }

    @Test func `IPv6 addresses are written in brackets`() {
        #expect(NetworkAddress(host: "::1", port: 80).description == "[::1]:80")
    }
}
