internal import ClusterInterface
internal import HTTPTypes
internal import Hummingbird
internal import JSONCoding
package import Limits
package import MetricsModel

/// Shows a tenant its own limits, under the paths of Mimir and Cortex.
package struct LimitsAPI: Sendable {
    /// One limit with its value.
    package struct Limit: Sendable, Equatable {
        /// The name as Cortex spells it.
        package var name: String
        package var value: TenantOverrides.Value
        /// One word that says where the value was set.
        package var source: String
        /// Whether ``OverridesAPI`` may change it.
        package var isChangeable: Bool

        package init(
            _ name: String,
            _ value: TenantOverrides.Value,
            source: String = "default",
            isChangeable: Bool = false
        ) {
            self.name = name
            self.value = value
            self.source = source
            self.isChangeable = isChangeable
        }
    }

    /// The limits of one tenant.
    package struct Shown: Sendable {
        package var limits: [Limit]
        /// The version of the tenant's overrides that this process knows; 0 if there are none.
        package var version: Int64

        package init(_ limits: [Limit], version: Int64 = 0) {
            self.limits = limits
            self.version = version
        }
    }

    private let limits: @Sendable (TenantID, _ onlyOverrides: Bool) -> Shown

    /// - Parameter limits: Returns all limits in force for a tenant, or only the tenant's overrides if `onlyOverrides`
    ///   is true.
    package init(
        limits: @escaping @Sendable (TenantID, _ onlyOverrides: Bool) -> Shown
    ) {
        self.limits = limits
    }

    var routes: [Route] {
        [
            route(
                "/api/v1/user_limits",
                "Shows all limits that are in force for the tenant.",
                onlyOverrides: false
            ),
            route(
                "/api/v1/user-overrides",
                "Shows the tenant's overrides of the default limits.",
                onlyOverrides: true
            ),
        ]
    }

    private func route(_ path: String, _ summary: String, onlyOverrides: Bool) -> Route {
        Route(
            [.get],
            [path],
            for: .tenant,
            summary,
            parameters: [
                .init(
                    "sources",
                    "`1` adds where each value comes from: `default`, `file`, `api` or `hard_limit`"
                ),
                .init(
                    "changeable",
                    "`1` adds whether the API may change each limit; requires `sources=1`"
                ),
                .init(
                    "help",
                    "`1` adds each limit's configuration `key` and `help` text; requires `sources=1`"
                ),
            ],
            answers: [200: "JSON: limits by name; `ETag` is the version of the overrides"]
        ) { request, context in
            let shown = limits(try context.tenant, onlyOverrides)
            let parameters = FormParameters(urlOf: request, context)
            var response = Response.json(
                Self.json(
                    shown.limits,
                    withSources: parameters.first("sources") == "1",
                    withChangeable: parameters.first("changeable") == "1",
                    withHelp: parameters.first("help") == "1"
                )
            )
            response.headers[.eTag] = OverridesAPI.tag(shown.version)
            return response
        }
    }

    /// - Parameters:
    ///   - withSources: Whether each limit is an object with its value and ``Limit/source``, instead of a bare value.
    ///   - withChangeable: Whether that object also has ``Limit/isChangeable``.
    ///   - withHelp: Whether that object also has the limit's configuration key and description.
    private static func json(
        _ limits: [Limit],
        withSources: Bool,
        withChangeable: Bool,
        withHelp: Bool
    ) -> JSONBuffer {
        let members = limits.map { limit -> JSON.Member in
            let value: JSON =
                switch limit.value {
                case .number(let number): max(0, number).json
                case .boolean(let flag): .boolean(flag)
                case .text(let text): .string(text)
                case .json(let text): .verbatim(text)
                case .list(let words): words.json
                }
            guard withSources else { return JSON.Member(limit.name, value) }
            let changeable = withChangeable ? limit.isChangeable : nil
            let definition = withHelp ? LimitKey.named(limit.name)?.definition : nil
            let key = definition.map { "limits." + $0.name }
            return JSON.Member(
                limit.name,
                [
                    "value": value, "source": limit.source, "changeable": changeable, "key": key,
                    "help": definition?.documentation,
                ]
            )
        }
        return JSONBuffer(.object(members))
    }
}
