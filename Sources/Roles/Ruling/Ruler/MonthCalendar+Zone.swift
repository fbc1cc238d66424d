internal import Foundation
internal import Traffic

extension MonthCalendar {
    /// Looks up a zone such as `Europe/Berlin`, in any letter case.
    init?(zone text: String) {
        guard text.lowercased() != "utc" else {
            self = .utc
            return
        }
        let name =
            TimeZone.knownTimeZoneIdentifiers.first { $0.lowercased() == text.lowercased() } ?? text
        guard name.utf8.count < 64, name.contains("/"), let zone = TimeZone(identifier: name) else {
            return nil
        }
        var calendar = Calendar(identifier: .gregorian)
        calendar.timeZone = zone
        self.init(zone: name) { [calendar] month in
            let date = calendar.date(
                from: DateComponents(year: Int(month / 12), month: Int(month % 12) + 1, day: 1)
            )
            return 1000 * Int64(date?.timeIntervalSince1970 ?? 0)
        }
    }
}
