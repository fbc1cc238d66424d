import Importing
import MetricsModel
import Testing

struct SourceDayTests {
    @Test(arguments: [.min, -86_400_001, -1, 0, 86_399_999, 86_400_000, .max - 1] as [Int64])
    func aDayContainsTheTimeThatItWasFoundFor(time: Int64) {
        let day = SourceDay(number: SourceDay.number(containing: time), work: 1, version: nil)
        #expect(day.range.contains(time))
    }
}
