internal import ClusterInterface
internal import HTTPTypes
internal import JSONCoding
internal import Limits
internal import MetricsModel
internal import Querying

/// Routes that report a tenant's retained data, and preview the effect of a different retention period.
extension QueryAPI {
    var retentionRoutes: [Route] {
        [
            route(
                "retention",
                by: [.get],
                for: .tenant,
                showsOnlyVisible: false,
                "Shows the tenant's retention, and any pending change that will remove samples when it takes effect.",
                answer:
                    """
                    `data` has `retention` and `retention_rules`; `pending` is null if no change is pending. \
                    Otherwise `pending` has `takes_effect_at`, and lists in `earlier` the previous retention settings \
                    that still keep samples
                    """,
                retention
            ),
            route(
                "retention/dry_run",
                for: .tenant,
                showsOnlyVisible: false,
                "Counts what the given retention settings would remove from blocks, without changing anything.",
                parameters: [
                    .init(
                        "retention_rules",
                        "the rules, as YAML or JSON; by default the tenant's setting"
                    ),
                    .init(
                        "retention",
                        "the retention period of series that match no rule; by default the tenant's setting"
                    ),
                    .firstBlock, .lastBlock,
                ],
                answer:
                    "`data.rules` has `series`, `samples` and `bytes` for each rule; its last entry covers the series that match no rule",
                dryRun
            ),
        ]
    }

    @Sendable private func retention(
        _ context: APIContext,
        _ parameters: QueryParameterReader
    ) async throws -> JSONBuffer {
        let tenant = try context.tenant
        let ignored = IgnoredRestriction.warnings(
            in: parameters,
            of: tenant,
            for: .retentionReport,
            hint: "this route shows the retention in force; try another with retention/dry_run"
        )
        let policy = limits.limits(for: tenant).retentionPolicy
        let pending = try await querier.storage.pendingChange(to: policy, of: tenant)
        return .success(
            Self.json(policy).appending([
                "retention_change_delay": RetentionText.text(ofPeriod: policy.changeDelay),
                "pending": pending.map(Self.json) ?? JSON.null,
            ]),
            warnings: ignored
        )
    }

    @Sendable private func dryRun(
        _ context: APIContext,
        _ parameters: QueryParameterReader
    ) async throws -> JSONBuffer {
        let tenant = try context.tenant
        let ignored = IgnoredRestriction.warnings(
            in: parameters,
            of: tenant,
            for: .retentionDryRun,
            hint: "the parameters are retention_rules, retention, start and end"
        )
        let current = limits.limits(for: tenant)
        let policy: RetentionPolicy
        do throws(RetentionText.Refusal) {
            policy = try RetentionText.policy(of: current, changing: parameters.text)
        } catch {
            throw APIError.badParameter(error.name, error.reason)
        }
        let preview = try await querier.storage.preview(
            policy,
            of: tenant,
            in: try parameters.range(),
            at: parameters.now
        )
        let others: JSON = [
            "selector": JSON.null, "period": RetentionText.text(ofPeriod: policy.period),
        ]
        let rules = zip(policy.rules.map(Self.json) + [others], preview.losses).map { rule, loss in
            rule.appending([
                "series": loss.seriesCount, "samples": loss.sampleCount, "bytes": loss.size,
            ])
        }
        let losses = await querier.lossWarnings(
            for: TenantSet(tenant),
            in: [try parameters.range()]
        )
        return .success(
            [
                "rules": rules, "has_more_series": preview.hasMoreSeries,
                "stored_bytes": preview.storedSize,
            ],
            warnings: ignored + losses
        )
    }

    private static func json(_ pending: PendingRetention) -> JSON {
        let earlier = pending.earlier.map {
            json($0.policy).appending(["until": JSON.timestamp($0.until)])
        }
        return [
            "takes_effect_at": JSON.timestamp(pending.earlier.map(\.until).max()),
            "is_recorded": pending.isRecorded, "earlier": earlier,
        ]
    }

    private static func json(_ policy: RetentionPolicy) -> JSON {
        [
            "retention": RetentionText.text(ofPeriod: policy.period),
            "retention_rules": JSON.array(policy.rules.map(json)),
        ]
    }

    private static func json(_ rule: RetentionRule) -> JSON {
        ["selector": rule.selector, "period": RetentionText.text(ofPeriod: rule.period)]
    }
}
