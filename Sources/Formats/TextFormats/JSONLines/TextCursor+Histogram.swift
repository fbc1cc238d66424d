internal import MetricsModel

extension TextCursor {
    /// Reads a native histogram in the form that ``JSONLineParser`` describes.
    mutating func takeHistogram() throws(LineFault) -> (timestamp: Int64, start: Int64, Histogram) {
        var (timestamp, start, result): (Int64?, Int64, Histogram) = (nil, 0, Histogram())
        try takeObject { name, cursor throws(LineFault) in
            switch name {
            case _ where name.equals("timestamp"): timestamp = try cursor.takeJSONInteger()
            case _ where name.equals("start"): start = try cursor.takeJSONInteger()
            case _ where name.equals("schema"): result.schema = try cursor.takeSmallInteger()
            case _ where name.equals("resetHint"):
                guard let hint = Histogram.ResetHint(rawValue: try cursor.takeSmallInteger()) else {
                    throw cursor.fault("the reset hint is not 0, 1, 2 or 3")
                }
                result.resetHint = hint
            case _ where name.equals("count"): result.count = try cursor.takeJSONFloat()
            case _ where name.equals("sum"): result.sum = try cursor.takeJSONFloat()
            case _ where name.equals("zeroThreshold"):
                result.zeroThreshold = try cursor.takeJSONFloat()
            case _ where name.equals("zeroCount"): result.zeroCount = try cursor.takeJSONFloat()
            case _ where name.equals("customBounds"): result.customBounds = try cursor.takeFloats()
            case _ where name.equals("positiveIndexes"):
                result.positive.indexes = try cursor.takeIndexes()
            case _ where name.equals("positiveCounts"):
                result.positive.counts = try cursor.takeFloats()
            case _ where name.equals("negativeIndexes"):
                result.negative.indexes = try cursor.takeIndexes()
            case _ where name.equals("negativeCounts"):
                result.negative.counts = try cursor.takeFloats()
            default: try cursor.skipJSONValue()
            }
        }
        guard let timestamp else { throw fault("a histogram has no timestamp") }
        guard result.isStorable else {
            throw fault(
                "a histogram has an unknown schema, too many buckets, or not one count for each ascending index"
            )
        }
        return (timestamp, start, result)
    }

    private mutating func takeSmallInteger<Number: BinaryInteger>() throws(LineFault) -> Number {
        let start = self
        guard let number = Number(exactly: try takeJSONInteger()) else {
            throw start.fault("the number is out of range")
        }
        return number
    }

    private mutating func takeFloats() throws(LineFault) -> [Double] {
        try takeElements { cursor throws(LineFault) in try cursor.takeJSONFloat() }
    }

    private mutating func takeIndexes() throws(LineFault) -> [Int32] {
        try takeElements { cursor throws(LineFault) in try cursor.takeSmallInteger() }
    }

    private mutating func takeElements<Element>(
        _ element: (inout TextCursor) throws(LineFault) -> Element
    ) throws(LineFault) -> [Element] {
        var elements: [Element] = []
        try takeArray { cursor throws(LineFault) in
            guard elements.count < Histogram.maximumElementCount else {
                throw cursor.fault("a histogram has too many buckets")
            }
            elements.append(try element(&cursor))
        }
        return elements
    }
}
