extension TimeShift {
    /// The time of the data for a step, in milliseconds.
    ///
    /// - Precondition: Durations, `start()` and `end()` are resolved.
    func reference(at time: Int64) -> Int64 {
        (fixedTime ?? time).saturatingSubtract(offset)
    }

    /// The time of `@`, if there is one.
    var fixedTime: Int64? {
        if case .timestamp(let time) = at { time } else { nil }
    }
}
