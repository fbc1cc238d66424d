extension TimeShift {
    /// The time in milliseconds at which a selector reads data for the step at `time`, after `@` and `offset` are
    /// applied.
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
