internal import PromQL

/// Runs one case of a script in all variants.
struct CaseRun {
    let evaluation: ScriptEvaluation
    let variants: [ScriptVariant]

    /// The first failure, and the name of the variant in which it occurred.
    func firstFault(
        over source: Result<any ScriptSource, any Error>
    ) async -> (variant: String, fault: CaseFault)? {
        for variant in variants {
            if let fault = await fault(of: variant, over: source) { return (variant.name, fault) }
        }
        return nil
    }

    private func fault(
        of variant: ScriptVariant,
        over source: Result<any ScriptSource, any Error>
    ) async -> CaseFault? {
        let check = ResultCheck(evaluation)
        do {
            let source = try source.get()
            let result = try await source.answer(variant.query)
            if let fault = check.result(result.value, variant) { return fault }
            return hasTextsOfOriginal(variant, source) ? check.annotations(result) : nil
        } catch let error as StorageFault {
            return CaseFault(reason: error.reason)
        } catch {
            return check.failure(
                String(describing: error),
                comparingText: !variant.isInRangeMode
            )
        }
    }

    /// Whether the variant's annotations must match the texts expected for the original query.
    ///
    /// They need not match if an instant query is run as a range query, because the additional steps add annotations.
    /// They also need not match if the query runs at another time, or is printed and parsed again, because annotations
    /// contain evaluation times and source positions.
    private func hasTextsOfOriginal(_ variant: ScriptVariant, _ source: any ScriptSource) -> Bool {
        if variant.isInRangeMode { return false }
        return variant.query.expression == nil
            || (!source.printsQueries && variant.query.start == evaluation.pointTimes.start)
    }
}
