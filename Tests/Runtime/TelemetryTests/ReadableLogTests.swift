import Testing

@testable import Telemetry

@Suite struct ReadableLogTests {
    @Test(arguments: [
        ("0.0", "0s"), ("4.2e-05", "0.042ms"), ("0.007031562", "7ms"), ("0.9996", "1s"),
        ("1.06710372", "1.07s"), ("59.999", "1m"), ("125.2", "2m5s"), ("273600.0", "3d4h"),
    ])
    func `a duration is rounded, and has its unit`(seconds: String, text: String) {
        #expect(ReadableLog.duration(seconds: seconds[...]) == text)
    }

    @Test(arguments: ["-1.0", "nan", "inf", "1e300", "few"])
    func `other texts are no durations`(seconds: String) {
        #expect(ReadableLog.duration(seconds: seconds[...]) == nil)
    }

    @Test(arguments: [
        ("connection reset (error set): Connection refused) (errno: 111)", "connection refused"),
        (
            "a: read(descriptor:pointer:size:): Connection reset by peer) (errno: 104); b",
            "a: connection reset by peer; b"
        ),
        (
            "Connection errors: SingleConnectionFailure(target: [IPv4]localhost/127.0.0.1:9, error: "
                + "connection reset (error set): Connection refused) (errno: 111))",
            "Connection errors: 127.0.0.1:9: connection refused"
        ),
        ("no answer (errno: unknown)", "no answer (errno: unknown)"),
    ])
    func `an error of the network is in the words of the system`(error: String, text: String) {
        #expect(ReadableLog.plain(error: error) == text)
    }
}
