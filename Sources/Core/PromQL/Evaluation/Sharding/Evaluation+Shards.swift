/// The role of an evaluation in a query that is sharded by series.
enum Sharding {
    case none
    /// The evaluation reads the series of some shards, and produces partial results of the aggregations for them.
    case part(ShardedAggregations, PartialAggregates)
    /// The evaluation receives the partial results of all shards instead of their series, and merges them.
    case joined(ShardedAggregations, PartialAggregates)
}

extension Evaluation {
    /// Whether an evaluation computes an aggregation over all series, computes it over some shards only, or merges the
    /// partial results of all shards.
    enum AggregationRole {
        case whole
        case part
        case joined([PartialAggregates.Span])
    }

    func role(of node: Aggregation) throws(EvaluationError) -> AggregationRole {
        switch sharding {
        case .none: return .whole
        case .part(let sharded, _):
            guard let operand = sharded.operands[node.sourceRange] else { return .whole }
            guard !operand.isRenamed || !sources[operand.index].hasLabels(in: .metadata) else {
                throw .notShardable("series have labels for their type or unit")
            }
            return .part
        case .joined(let sharded, let partial):
            guard sharded.operands[node.sourceRange] != nil else { return .whole }
            guard let spans = partial.spans[node.sourceRange] else {
                throw .notShardable("an aggregation was not computed")
            }
            return .joined(spans)
        }
    }

    /// Computes and encodes the partial result of an aggregation for each shard.
    ///
    /// The elements of one shard form one span of ``ParallelSpans``. The encoded results are meant for the querier that
    /// merges the results of all shards.
    func writeSpans<Fold>(
        of node: Aggregation,
        _ stream: any ElementStream,
        _ grid: StepGrid,
        _ compute: @escaping SpanFold<Fold>.Compute,
        _ fold: SpanFold<Fold>
    ) throws(EvaluationError) {
        let account = control.memory
        let spans = try ParallelSpans(stream).run(self, grid, into: [PartialAggregates.Span]()) {
            span,
            memory throws(EvaluationError) in
            var part = try compute(span, memory)
            let (annotations, counts) = (memory.takeAnnotations(), memory.takeCounts())
            let bytes = PartWriter.bytes { writer in
                writer.value(annotations)
                writer.number(counts.processed)
                writer.number(counts.read)
                part.write(to: &writer)
            }
            fold.drop(&part)
            do throws(MemoryLimitExceeded) { try account.charge(bytes.count) } catch {
                throw .outOfMemory(error)
            }
            return PartialAggregates.Span(bytes: bytes)
        } merge: { spans, span in
            spans.append(span)
        }
        guard case .part(let sharded, var partial) = sharding else { return }
        partial.spans[node.sourceRange] = spans
        sharding = .part(sharded, partial)
    }

    /// Decodes the partial results of all shards, and merges them.
    func join<Fold>(
        _ spans: [PartialAggregates.Span],
        _ grid: StepGrid,
        _ fold: SpanFold<Fold>
    ) throws(EvaluationError) -> GroupedFold<Fold> {
        let read: SpanFold<Fold>.Compute = { span, memory throws(EvaluationError) in
            var part = fold.empty
            do throws(PartError) {
                try PartReader.read(spans[span.lowerBound].bytes) { reader throws(PartError) in
                    memory.annotations = try reader.value()
                    memory.samplesProcessed = try reader.number()
                    memory.samplesRead = try reader.number()
                    try part.read(from: &reader)
                }
            } catch {
                throw .notShardable("the groups of a shard cannot be read: \(error)")
            }
            try fold.charge(part)
            return part
        }
        return try ParallelSpans(count: spans.count)
            .run(self, grid, into: fold.empty, compute: read, merge: fold.merge)
    }
}

extension EvaluationError {
    /// The error for a query that cannot be sharded and has to be evaluated as a whole.
    package static func notShardable(_ reason: String) -> EvaluationError {
        .execution(message: "the query cannot be divided by series: \(reason)")
    }
}
