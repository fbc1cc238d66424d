internal import ConfigurationText
internal import Limits
internal import MetricsModel
internal import YAMLCoding

extension CortexConversion {
    /// An input file of the conversion.
    package struct File: Sendable {
        /// The path of the file, for messages.
        package var path: String
        package var bytes: [UInt8]

        package init(path: String, bytes: [UInt8]) {
            self.path = path
            self.bytes = bytes
        }

        /// The sections of a configuration; none if the file is empty.
        ///
        /// - Throws: An error if the file is not a configuration, because converting it would produce only defaults.
        func configuration() throws(ConfigurationError) -> YAMLNode {
            guard let root = try document(limits: .standard) else { return YAMLNode(.mapping([])) }
            guard let entries = root.mapping else { throw refusal("expected sections with keys") }
            // Check for Helm values first: they also have sections named after roles, so they would pass the next
            // check.
            for section: ByteString in ["config", "mimir"] where root[section]?.mapping != nil {
                throw refusal(
                    "these are the values of a Helm chart; pass the configuration that it makes, "
                        + "which a running process shows at /config?mode=diff"
                )
            }
            guard entries.isEmpty || entries.contains(where: { CortexSetting.isKnown($0.name) })
            else {
                throw refusal(
                    root["overrides"] == nil
                        ? "it has no section of Cortex or Mimir"
                        : "this is a runtime configuration; pass it after the configuration"
                )
            }
            return root
        }

        /// The sections of a runtime configuration; nil if the file is empty.
        func runtimeConfiguration() throws(ConfigurationError) -> YAMLNode? {
            try document(limits: TenantOverrides.yamlLimits)
        }

        private func document(limits: YAMLLimits) throws(ConfigurationError) -> YAMLNode? {
            let root = try YAMLFile.document(in: bytes, path: path, limits: limits)
            guard let kind = root?["kind"]?.text else { return root }
            throw refusal(
                "this is a \(MessageLimits.excerpt(kind)) of Kubernetes; pass the configuration itself, "
                    + #"for example from `kubectl get configmap NAME -o jsonpath='{.data.FILE\.yaml}'`"#
            )
        }

        private func refusal(_ reason: String) -> ConfigurationError {
            .fileMalformed(path: path, reason: reason)
        }
    }
}
