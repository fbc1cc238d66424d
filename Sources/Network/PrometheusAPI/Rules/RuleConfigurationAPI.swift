internal import AccessControl
package import ClusterInterface
internal import HTTPTypes
internal import Hummingbird
internal import JSONCoding
package import MetricsModel
internal import NIOCore
internal import PromQL
internal import Ruling
internal import Scheduling

/// Reads and changes the rule groups of a tenant, as in Cortex and Mimir.
package struct RuleConfigurationAPI: Sendable {
    private let store: any RuleStore
    private let limits: LimitsTable
    private let folderGroups: @Sendable (TenantID) -> [RuleGroupKey: String]
    private let onChange: @Sendable (TenantID) async -> Void

    /// The maximum number of versions of a group that are shown.
    private static let maximumHistory = 100
    /// The size limit in bytes for the history of a group in a response.
    ///
    /// Versions are listed newest first, until their documents together reach this size.
    private static let maximumHistorySize = 8 << 20
    /// The base paths of this API: first Mimir's path under each prefix, then the two paths of Cortex.
    ///
    /// Grafana appends Mimir's path to its data source URL.
    private static let bases =
        Route.prefixes.map { $0 + "/config/v1/rules" } + ["/api/v1/rules", "/api/prom/rules"]

    /// - Parameters:
    ///   - folderGroups: The groups of a tenant that come from files, as YAML.
    ///   - onChange: Called after each change, so that it takes effect at once in this process.
    package init(
        store: any RuleStore,
        limits: LimitsTable,
        folderGroups: @escaping @Sendable (TenantID) -> [RuleGroupKey: String] = { _ in [:] },
        onChange: @escaping @Sendable (TenantID) async -> Void
    ) {
        self.store = store
        self.limits = limits
        self.folderGroups = folderGroups
        self.onChange = onChange
    }

    private static let namespace = Route.Parameter(
        "namespace",
        "the namespace, in the path",
        example: "node"
    )
    private static let objectives = Route.Parameter(
        "objectives",
        "`true` also lists service level objectives"
    )
    private static let group = Route.Parameter("group", "the group, in the path", example: "disks")

    private static let changeIsStored = "the change is stored; it takes effect within some seconds"
    private static let deletionIsStored =
        "the deletion is stored, and takes effect within some seconds; a group from a file in `rules.directory` stays in force, and `warnings` names it"
    private static let groupIsMissing = "the group does not exist"
    private static let groupIsRefused =
        "a group is in a file in `rules.directory`, or the client may not read its `source_tenants`; nothing is stored"

    /// - Parameter states: The API that reports rule states in Prometheus' JSON format. It shares the path
    ///   `/api/v1/rules` with the list of groups, so the route for that list forwards such requests to it.
    func routes(beside states: RulesAPI? = nil) -> [Route] {
        // Also accept the read scope, because Grafana lists the groups with a read-only token.
        reading(beside: states).map { route in
            var route = route
            route.otherScope = .read
            return route
        } + changing
    }

    private func reading(beside states: RulesAPI?) -> [Route] {
        [
            route(
                [.get],
                "",
                """
                Lists the rule groups of the tenant as YAML, by namespace. Only the parameters `source` and \
                `objectives` affect this list. The other parameters work only at `/api/v1/rules`, where they switch \
                the response to Prometheus' JSON format.
                """,
                parameters: [
                    .init("source", "`api` omits the groups from files in `rules.directory`"),
                    Self.objectives,
                ]
                    + RuleFilter.parameters,
                answers: [
                    200: "YAML, or Prometheus' JSON at `/api/v1/rules`",
                    403: "the request asks for JSON, and the client does not have the scope `read`",
                ]
            ) {
                call in
                guard let states, RulesAPI.isAsked(by: call.request, call.context) else {
                    let source = FormParameters(urlOf: call.request, call.context).first("source")
                    return try await list(call, in: nil, hasFolder: source != "api")
                }
                do {
                    try call.context.caller?.require(.read)
                    return try await states.groups(call.request, call.context)
                } catch {
                    return APIError(error).response()
                }
            },
            route(
                [.get],
                "/{namespace}",
                "Lists the rule groups of one namespace.",
                parameters: [Self.namespace, Self.objectives],
                answers: [200: "YAML; the list is empty if the namespace does not exist"]
            ) { try await list($0, in: try $0.name("namespace")) },
            route(
                [.get],
                "/{namespace}/{group}",
                "Shows one rule group.",
                parameters: [Self.namespace, Self.group],
                answers: [200: "YAML", 404: Self.groupIsMissing]
            ) { call in
                guard let document = try await documents(of: call.tenant)[try call.key] else {
                    throw APIError(.notFound, "group does not exist")
                }
                guard call.request.isFromGrafana else { return Self.yaml(document) }
                return Self.yaml(try RuleGroupDocument.withoutGroupLabels(document))
            },
        ]
    }

    private var changing: [Route] {
        [
            route(
                [.post],
                "/{namespace}",
                "Creates or replaces a rule group; the body is the group as YAML, or an [objective](../guides/objectives.md), or a file with objectives.",
                parameters: [Self.namespace],
                answers: [
                    202: Self.changeIsStored,
                    400: "a group is not valid or exceeds a limit; nothing is stored",
                    403: Self.groupIsRefused,
                    413: "the body is larger than \(RuleBody.maximumSize >> 20) MiB",
                ],
                write
            ),
            route(
                [.delete],
                "/{namespace}/{group}",
                "Deletes a rule group.",
                parameters: [Self.namespace, Self.group],
                answers: [
                    202: Self.deletionIsStored,
                    403: "the group exists only in a file in `rules.directory`",
                    404: Self.groupIsMissing,
                ]
            ) { call in
                let key = try call.key
                return try await delete(call, "group does not exist") { $0 == key }
            },
            route(
                [.delete],
                "/{namespace}",
                "Deletes all rule groups of a namespace.",
                parameters: [Self.namespace],
                answers: [
                    202: Self.deletionIsStored,
                    403: "the namespace has only groups from files in `rules.directory`",
                    404: "the namespace has no groups",
                ]
            ) { call in
                let namespace = try call.name("namespace")
                return try await delete(call, "group namespace does not exist") {
                    $0.namespace.hasSameBytes(as: namespace)
                }
            },
            route(
                [.get],
                "/{namespace}/{group}/history",
                "Lists the last 100 versions of a rule group, newest first, each with its time, author and YAML. The list ends early once it has reached 8 MiB.",
                parameters: [Self.namespace, Self.group],
                answers: [200: "YAML", 404: "no version of the group is stored"],
                history
            ),
            route(
                [.post],
                "/{namespace}/{group}/rollback",
                "Restores an earlier version of a rule group, and saves it as a new version.",
                parameters: [
                    Self.namespace, Self.group,
                    .init("version", "a version from the history, in the URL", example: "3"),
                ],
                answers: [
                    202: Self.changeIsStored,
                    400:
                        "`version` is not a number, or that version is no longer valid or exceeds a limit",
                    403: Self.groupIsRefused,
                    404:
                        "the group has no such version, or that version is a deletion and the group is already deleted",
                ],
                rollBack
            ),
        ]
    }

    /// One request, with access to the namespace and group names in its path.
    private struct Call {
        let request: Request
        let context: APIContext
        let tenant: TenantID

        func name(_ parameter: String) throws -> String {
            let text = context.parameters.get(parameter) ?? ""
            let name = FormParameters.decode(pathPart: text)
            guard !name.isEmpty, name.utf8.count <= 1000, !name.utf8.contains(0) else {
                throw APIError.badParameter(
                    parameter,
                    "it is empty, longer than 1000 bytes, or has NUL"
                )
            }
            return name
        }

        var key: RuleGroupKey {
            get throws {
                RuleGroupKey(
                    tenant: tenant,
                    namespace: try name("namespace"),
                    name: try name("group")
                )
            }
        }
    }

    private func route(
        _ methods: [HTTPRequest.Method],
        _ path: String,
        _ summary: String,
        parameters: [Route.Parameter] = [],
        answers: KeyValuePairs<Int, String>,
        _ handler: @escaping @Sendable (Call) async throws -> Response
    ) -> Route {
        Route(
            methods,
            Self.bases.map { $0 + path },
            for: .tenant,
            scope: .rules,
            summary,
            parameters: parameters,
            answers: answers,
            // Send errors as plain text, because tools show the whole response body to the user.
            failure: { error, _ in .text(failure: error) },
            handler: { try await handler(Call(request: $0, context: $1, tenant: try $1.tenant)) }
        )
    }

    // MARK: Handlers

    /// Returns the tenant's groups as YAML; a group from a file takes precedence over a stored group with the same key.
    ///
    /// - Parameter hasFolder: Whether the groups from files are included.
    private func documents(
        of tenant: TenantID,
        hasFolder: Bool = true
    ) async throws -> [RuleGroupKey: String] {
        var documents = hasFolder ? folderGroups(tenant) : [:]
        for row in try await store.ruleGroups(of: tenant) where documents[row.key] == nil {
            documents[row.key] = row.document
        }
        return documents
    }

    private func list(
        _ call: Call,
        in namespace: String?,
        hasFolder: Bool = true
    ) async throws -> Response {
        // List service level objectives only if the client asks for them, because a client that knows only rule groups
        // would refuse or delete them.
        let hasObjectives =
            FormParameters(urlOf: call.request, call.context).first("objectives") == "true"
        let found = try await documents(of: call.tenant, hasFolder: hasFolder)
            .filter { hasObjectives || !RuleGroupDocument.isObjective($0.value) }
            .filter { namespace?.hasSameBytes(as: $0.key.namespace) ?? true }
        let namespaces = Dictionary(grouping: found) { ByteString($0.key.namespace) }
            .sorted { $0.key < $1.key }.map { namespace, groups in
                let sorted = groups.sorted { ByteString($0.key.name) < ByteString($1.key.name) }
                return (namespace: namespace.string, groups: sorted.map(\.value))
            }
        // If the client is Grafana, omit group labels, because Grafana refuses the whole list if any group has labels.
        return Self.yaml(
            try RuleGroupDocument.yaml(namespaces, hasGroupLabels: !call.request.isFromGrafana)
        )
    }

    private static let folderRefusal = APIError(
        .badData,
        "the group is in a file of the server (rules.directory), and can be changed only there",
        status: .forbidden
    )

    @Sendable private func write(_ call: Call) async throws -> Response {
        let namespace = try call.name("namespace")
        return try await put(
            try await RuleBody.text(of: call.request, call.context),
            in: namespace,
            call
        )
    }

    /// Stores all rule groups in `yaml`, or none if any of them is refused.
    private func put(_ yaml: String, in namespace: String, _ call: Call) async throws -> Response {
        let (documents, warnings) = try RuleBody.parse(yaml, call.context.memory)
        let (limits, inFolder) = (limits.limits(for: call.tenant), folderGroups(call.tenant))
        var texts: [RuleGroupKey: String] = [:]
        for document in documents {
            try Self.checkLimits(of: document, limits)
            try Self.checkSources(of: document.group, call, limits)
            let key = RuleGroupKey(
                tenant: call.tenant,
                namespace: namespace,
                name: document.group.name
            )
            guard inFolder[key] == nil else { throw Self.folderRefusal }
            try await charge(document.group, as: key, call)
            texts[key] = document.yaml
        }
        do {
            try await store.writeRuleGroups(
                texts,
                of: call.tenant,
                author: call.context.caller?.name ?? "",
                maximumCount: limits.maxRuleGroups
            )
        } catch let error as RuleGroupLimitReached {
            throw APIError(
                .badData,
                "per-user rule groups limit (limit: \(error.limit) actual: \(error.count)) exceeded"
            )
        }
        return await accepted(call, warnings: warnings.map(\.description))
    }

    private static func checkLimits(of document: RuleGroupDocument, _ limits: TenantLimits) throws {
        let (count, limit) = (document.group.rules.count, limits.maxRulesPerRuleGroup)
        guard limit == 0 || count <= limit else {
            throw APIError(
                .badData,
                "per-user rules per rule group limit (limit: \(limit) actual: \(count)) exceeded"
            )
        }
        let shortest = limits.minRuleEvaluationIntervalMilliseconds
        if let interval = document.group.interval, interval < shortest {
            let texts = [interval, shortest].map { DurationText.text(milliseconds: $0) }
            throw APIError(
                .badData,
                "per-user minimum evaluation interval (limit: \(texts[1]) actual: \(texts[0])) not reached"
            )
        }
    }

    /// Charges the tenant for the memory of a new rule group until the process has loaded the group.
    ///
    /// If the full charge is refused, only the growth over the group's previous version is charged. So a group that has
    /// not grown is never refused.
    private func charge(_ group: RuleGroup, as key: RuleGroupKey, _ call: Call) async throws {
        let memory = call.context.memory
        guard (try? memory.take(group.memorySize, for: .definitions)) == nil else { return }
        let former = try await documents(of: call.tenant)[key].flatMap {
            try? RuleGroupDocument.posted($0).documents.first
        }
        try memory.take(group.memorySize - (former?.group.memorySize ?? 0), for: .definitions)
    }

    /// Checks the `source_tenants` of a group.
    ///
    /// The group's tenant must be allowed to use rule federation, and the caller must be allowed to read the source
    /// tenants.
    private static func checkSources(
        of group: RuleGroup,
        _ call: Call,
        _ limits: TenantLimits
    ) throws {
        guard !group.sourceTenants.isEmpty else { return }
        guard limits.allowsRuleFederation else {
            throw APIError(
                .badData,
                "rule group '\(group.name)' has source_tenants, which limits.ruleFederation does not allow this tenant"
            )
        }
        guard let caller = call.context.caller else { return }
        try caller.require(.read)
        _ = try caller.tenants(named: group.sourceTenants, isSingle: false)
    }

    private func delete(
        _ call: Call,
        _ missing: String,
        where isDeleted: (RuleGroupKey) -> Bool
    ) async throws -> Response {
        let keys = try await store.ruleGroups(of: call.tenant).map(\.key).filter(isDeleted)
        let inFolder = folderGroups(call.tenant).keys.filter(isDeleted)
        guard !keys.isEmpty else {
            throw inFolder.isEmpty ? APIError(.notFound, missing) : Self.folderRefusal
        }
        try await store.writeRuleGroups(
            keys.reduce(into: [:]) { $0[$1] = "" },
            of: call.tenant,
            author: call.context.caller?.name ?? "",
            maximumCount: 0
        )
        let warnings = inFolder.map(\.name).sorted().map { name in
            "rule group '\(name)' stays in force, because it is in a file of the server (rules.directory)"
        }
        return await accepted(call, warnings: warnings)
    }

    @Sendable private func history(_ call: Call) async throws -> Response {
        let versions = try await store.ruleGroupHistory(
            try call.key,
            through: .max,
            limit: Self.maximumHistory,
            totalSize: Self.maximumHistorySize
        )
        guard !versions.isEmpty else { throw APIError(.notFound, "group does not exist") }
        let size = versions.reduce(0) { $0 + $1.document.utf8.count }
        // Charge for four copies: the rows, the text of each version, the joined text and the response body.
        try call.context.memory.take(4 * size, for: .queries)
        let end =
            size < Self.maximumHistorySize
            ? "" : "# The list ends here, because it has reached 8 MiB.\n"
        let texts = versions.map { row in
            "# version \(row.version), \(AlertText.time(row.changedAt))"
                + (row.author.isEmpty ? "" : ", by \(row.author.filter { !$0.isNewline })")
                + (row.document.isEmpty ? ": deleted\n" : "\n" + row.document)
        }
        return Self.yaml(texts.joined(separator: "---\n") + end)
    }

    @Sendable private func rollBack(_ call: Call) async throws -> Response {
        let key = try call.key
        let text = FormParameters(urlOf: call.request, call.context).first("version")
        guard let version = text.flatMap({ Int64($0) }) else {
            throw APIError.badParameter(
                "version",
                "it is not a number; the history lists the versions"
            )
        }
        let versions = try await store.ruleGroupHistory(
            key,
            through: version,
            limit: 1,
            totalSize: 1
        )
        guard let row = versions.first, row.version == version else {
            throw APIError(.notFound, "the group has no version \(version)")
        }
        guard !row.document.isEmpty else {
            return try await delete(call, "group does not exist") { $0 == key }
        }
        return try await put(row.document, in: key.namespace, call)
    }

    private func accepted(_ call: Call, warnings: [String]) async -> Response {
        await onChange(call.tenant)
        let answer: JSON = [
            "status": "success", "data": JSON.null, "errorType": "", "error": "",
            "warnings": warnings.isEmpty ? nil : warnings,
        ]
        return .json(JSONBuffer(answer), status: .accepted)
    }

    private static func yaml(_ text: String) -> Response {
        .text(text, contentType: "application/yaml")
    }
}
