/// Computes a range function window by window, for one series at a time.
///
/// A kernel may use results of one window for the next one: windows are in order of time, and their edges never
/// move back.
protocol WindowKernel {
    /// Begins a new series.
    mutating func begin(_ series: FloatSeries)

    /// The result for a window with at least one sample, or the marker for absent values.
    mutating func value(_ window: Window) -> Double
}

/// A kernel that computes each window independently of the other windows.
struct FunctionKernel: WindowKernel {
    let function: (Window) -> Double

    func begin(_ series: FloatSeries) {}

    func value(_ window: Window) -> Double { function(window) }
}

/// Runs a kernel over the windows of a series.
///
/// The closures are created where the type of the kernel is known, so that the compiler can specialise the loop.
final class WindowRunner {
    /// Computes the function at all steps into `memory.column`.
    ///
    /// Returns the number of samples in all windows; a sample in several windows counts for each.
    let run:
        (_ series: FloatSeries, _ windows: WindowGrid, _ memory: EvaluationMemory)
            throws(EvaluationError) -> Int
    /// Begins a series whose windows are then passed to ``value`` one by one.
    let begin: (_ series: FloatSeries) -> Void
    /// Computes the function for one window.
    let value: (_ window: Window) -> Double

    @inline(__always)
    init<Kernel: WindowKernel>(_ kernel: Kernel) {
        let box = KernelBox(kernel)
        run = { (series, windows, memory) throws(EvaluationError) in
            try series.slide(&box.kernel, over: windows, into: memory.column, &memory.stopCheck)
        }
        begin = { series in box.kernel.begin(series) }
        value = { window in box.kernel.value(window) }
    }
}

private final class KernelBox<Kernel> {
    var kernel: Kernel

    init(_ kernel: Kernel) {
        self.kernel = kernel
    }
}

extension FloatSeries {
    /// Moves the window over the series, and calls the kernel at each step whose window has samples.
    ///
    /// Not counting the kernel's own work, a step takes 2 to 6 ns and a sample about 1 ns.
    fileprivate func slide<Kernel: WindowKernel>(
        _ state: inout Kernel,
        over windows: WindowGrid,
        into column: StepColumn,
        _ stopCheck: inout StopCheck
    ) throws(EvaluationError) -> Int {
        var kernel = state
        try stopCheck.count(count)
        kernel.begin(self)
        defer { state = kernel }
        let times = timestamps
        let values = column.values
        let firstEnd = windows.end(0)
        let bounds = windows.bounds(from: firstEnd.saturatingSubtract(windows.range), to: firstEnd)
        var lower = times.firstIndex(after: bounds.after)
        var upper = lower
        var processed = 0
        var first = -1
        var last = -1
        for step in 0..<windows.grid.count {
            let end = windows.end(step)
            let start = end.saturatingSubtract(windows.range)
            let bounds = windows.bounds(from: start, to: end)
            // Two shortcuts apply if this window does not overlap the previous one. First, `lower` jumps to the end of
            // the previous window. Second, `upper` jumps ahead by the previous window's sample count, because windows
            // usually have equal counts. If `upper` lands beyond this window, its search restarts at `lower`.
            let expected = upper - lower
            if expected > 0, times[upper - 1] <= bounds.after { lower = upper }
            while lower < times.count, times[lower] <= bounds.after { lower += 1 }
            if upper <= lower {
                upper = min(lower + expected, times.count)
                if upper > lower, times[upper - 1] > bounds.through { upper = lower }
            }
            while upper < times.count, times[upper] <= bounds.through { upper += 1 }
            var value = Double.absent
            if upper > lower {
                processed += upper - lower
                try stopCheck.count(upper - lower)
                value = kernel.value(window(lower..<upper, from: start, through: end, step: step))
            } else if lower == times.count {
                break
            }
            values[step] = value
            if !value.isAbsent {
                if first < 0 { first = step }
                last = step
            }
        }
        column.setFloats(first < 0 ? 0..<0 : first..<last + 1)
        return processed
    }
}
