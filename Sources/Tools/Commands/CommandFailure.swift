internal import ArgumentParser

/// Why a valid command has failed; the process ends with status 1.
struct CommandFailure: Error, Equatable, CustomStringConvertible {
    let description: String

    init(_ description: String) { self.description = description }
}

extension ParsableArguments {
    /// Throws a `ValidationError` that names `option` if `number` is outside `range`.
    func check<Number: Comparable>(
        _ option: String,
        _ number: Number,
        in range: ClosedRange<Number>
    ) throws {
        guard !range.contains(number) else { return }
        let bounds = [range.lowerBound, range.upperBound].map { bound in
            // Print whole numbers without ".0".
            let text = "\(bound)"
            return text.hasSuffix(".0") ? String(text.dropLast(2)) : text
        }
        throw ValidationError("\(option) needs a number from \(bounds[0]) to \(bounds[1])")
    }
}
