import Foundation
import TestSupport

/// Runs a decoder on damaged inputs.
///
/// With `ENGRAM_FUZZ_SECONDS`, each input is first written to a file, so that it can be found after a crash.
enum FuzzRun {
    /// - Parameters:
    ///   - cases: The number of inputs of a thorough run without `ENGRAM_FUZZ_SECONDS`.
    ///   - decode: Takes an input, and returns whether it was accepted.
    /// - Returns: The number of inputs, and how many were accepted.
    @discardableResult
    static func run(
        _ name: String,
        seed: UInt64,
        cases: Int,
        corpus: [[UInt8]],
        decode: ([UInt8]) -> Bool
    ) -> (total: Int, accepted: Int) {
        let settings = FuzzSettings.current(seed: seed)
        var mutator = ByteMutator(seed: settings.seed)
        let last = LastCase(name)
        // Only long runs write each input to the file, because writing takes longer than decoding.
        let isLong = settings.seconds != nil
        var accepted = 0
        let total = settings.run(name, cases: cases) { _ in
            let bytes = mutator.mutate(anyOf: corpus)
            if isLong { last.record(bytes.map { String($0, radix: 16) }.joined(separator: " ")) }
            if decode(bytes) { accepted += 1 }
            return true
        }
        return (total, accepted)
    }

    /// A golden file of another test target.
    static func golden(_ path: String) throws -> [UInt8] {
        [UInt8](try Data(contentsOf: Checkout.file(path)))
    }
}
