import ProcessSupport
import TestSupport
import Testing

/// The brief form of `EnduranceTests.LargeShapeTests`.
@Suite(.timeLimit(.minutes(5))) struct ExtremeShapeTests {
    @Test func `data and queries of extreme shape get true answers wherever the samples are`()
        throws
    {
        let seed = FuzzSettings.current(seed: 54).seed
        try ShapeJourney(
            ExtremeShape.Dimension.allCases.map {
                ExtremeShape($0, size: $0.largeSize / 100, seed: seed)
            }
        )
    }
}
