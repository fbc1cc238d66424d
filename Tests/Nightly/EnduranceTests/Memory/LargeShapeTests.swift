import Foundation
import ProcessSupport
import TestSupport
import Testing

extension EnduranceTests {
    /// Data and queries that are far above real use in one dimension.
    @Suite(.timeLimit(.minutes(60))) struct LargeShapeTests {}
}

extension EnduranceTests.LargeShapeTests {
    /// The dimensions to test: all of them, or only the one that `ENGRAM_TEST_SHAPE` names.
    private static let dimensions =
        ProcessInfo.processInfo.environment["ENGRAM_TEST_SHAPE"]
        .flatMap { ExtremeShape.Dimension(rawValue: $0) }.map { [$0] }
        ?? ExtremeShape.Dimension.allCases

    /// Measures the work as the server's CPU time, which other programs hardly affect.
    ///
    /// A run with size 2 is the baseline. Its time is subtracted, to exclude the fixed cost of the start and the
    /// requests.
    @Test(arguments: Self.dimensions)
    func `ten times the size is charged, and takes at most twenty times the work`(
        dimension: ExtremeShape.Dimension
    ) throws {
        let seed = FuzzSettings.current(seed: 54).seed
        let times = try [2, dimension.largeSize / 10, dimension.largeSize].map { size in
            try ShapeJourney([ExtremeShape(dimension, size: size, seed: seed)]).processorTime
        }
        // The baseline `times[0]` varies between runs, so `small` counts as at least a quarter of the baseline.
        let (small, large) = (max(times[1] - times[0], times[0] / 4), times[2] - times[0])
        print("\(dimension): \(times) s")
        #expect(large <= 20 * small, "seed \(seed): \(times)")
    }
}
