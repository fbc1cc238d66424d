internal import ClusterInterface
internal import Foundation
internal import Logging
internal import MetricsModel

/// The JSON form in which the store keeps the state of a group.
extension GroupState {
    init(document: String) throws {
        let decoder = JSONDecoder()
        // Values of alerts may be infinite or NaN.
        decoder.nonConformingFloatDecodingStrategy = .convertFromString(
            positiveInfinity: "+Inf",
            negativeInfinity: "-Inf",
            nan: "NaN"
        )
        self = try decoder.decode(GroupState.self, from: Data(document.utf8))
    }

    var document: String {
        get throws {
            let encoder = JSONEncoder()
            encoder.nonConformingFloatEncodingStrategy = .convertToString(
                positiveInfinity: "+Inf",
                negativeInfinity: "-Inf",
                nan: "NaN"
            )
            return String(decoding: try encoder.encode(self), as: UTF8.self)
        }
    }
}

extension RuleStore {
    /// The stored states of groups; states that cannot be decoded are logged and omitted.
    ///
    /// - Parameters:
    ///   - tenant: The tenant whose groups are read; nil for all tenants.
    ///   - isWanted: Returns whether the state of a group is to be included.
    func groupStates(
        of tenant: TenantID?,
        logger: Logger,
        where isWanted: (RuleGroupKey) -> Bool
    ) async throws -> [RuleGroupKey: GroupState] {
        try await ruleStates(of: tenant).groupStates(logger: logger, where: isWanted)
    }
}

extension [RuleStateRow] {
    func groupStates(
        logger: Logger,
        where isWanted: (RuleGroupKey) -> Bool
    ) -> [RuleGroupKey: GroupState] {
        var states: [RuleGroupKey: GroupState] = [:]
        for row in self where isWanted(row.key) {
            do {
                states[row.key] = try GroupState(document: row.document)
            } catch {
                logger.warning(
                    "the stored state of a rule group is not understood and ignored",
                    metadata: row.key.metadata(error)
                )
            }
        }
        return states
    }
}

extension RuleGroupKey {
    /// Returns log metadata that names the group, and includes the error if there is one.
    func metadata(_ error: Any? = nil) -> Logger.Metadata {
        var metadata: Logger.Metadata = [
            "tenant": "\(tenant.name)", "namespace": "\(namespace)", "group": "\(name)",
        ]
        if let error { metadata["error"] = "\(error)" }
        return metadata
    }
}
