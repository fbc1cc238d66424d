internal import Assembly
internal import ConfigurationText
internal import Querying

extension QuerierSettings {
    private static let queriers: [Executable] = [.engram, .querier]

    /// The section `querier`.
    static let keys = [
        ConfigurationKey(
            "querier.roles",
            \.roles.querier.roles,
            .list(of: allRoles),
            for: [.querier],
            """
            What the process does: `query` answers queries, `compact` merges blocks and removes those that are \
            no longer needed, `rules` evaluates recording and alerting rules. `--roles` is short for \
            `--querier-roles`.
            """
        ),
        ConfigurationKey(
            "querier.timeout",
            \.roles.querying.timeout,
            .milliseconds(.seconds(1)...Duration.seconds(3600)),
            for: queriers,
            "Maximum duration of a query; the `timeout` parameter of a request can only shorten it."
        ),
        ConfigurationKey(
            "querier.lookbackDelta",
            \.roles.querying.lookbackDelta,
            .milliseconds(.seconds(1)...Duration.seconds(86_400)),
            for: queriers,
            "How far back an instant selector looks for a sample, unless the request sets `lookback_delta`."
        ),
        ConfigurationKey(
            "querier.maxSamples",
            \.roles.querying.maximumSamples,
            .integer(1000...10_000_000_000),
            for: queriers,
            "Maximum number of samples that one query may have in memory at the same time."
        ),
        ConfigurationKey(
            "querier.maxQueryMemory",
            \.roles.querying.maximumQueryMemory,
            .bytes(1_048_576...1_099_511_627_776),
            for: queriers,
            """
            Bytes of memory that one query may use, including the memory for its response. A query that needs more \
            fails with status 422.
            """
                + " The default is lower if `process.memory` is small."
        ),
        ConfigurationKey(
            "querier.maxMemory",
            \.roles.querying.maximumMemory,
            .bytes(1_048_576...17_592_186_044_416),
            for: queriers,
            "Bytes of memory that all queries of the process together may use."
                + " The default is lower if `process.memory` is small."
        ),
        ConfigurationKey(
            "querier.cacheSize",
            \.roles.querying.cacheSize,
            .bytes(0...1_099_511_627_776),
            for: queriers,
            """
            Size of the in-memory cache of decompressed block data. The querier's other caches, such as the results \
            cache, are sized in proportion to it, and together can take about as much memory again. The default is \
            lower if `process.memory` is small.
            """
        ),
        ConfigurationKey(
            "querier.diskCacheSize",
            \.roles.querier.diskCacheSize,
            .bytes(0...17_592_186_044_416),
            for: queriers,
            """
            Size of the on-disk cache of blocks: at least 16 MiB, or 0 to disable it. The cache is in `block-cache` \
            under `data.directory`, and survives restarts. Data of deleted tenants stays in the cache until newer data \
            evicts it.
            """
        ),
        ConfigurationKey(
            "querier.maxConcurrent",
            \.roles.querying.maximumConcurrent,
            .integer(1...10_000),
            for: queriers,
            """
            Maximum number of concurrent queries per process; further ones wait. A tenant with no running query may \
            start one even at the limit, so that busy tenants do not block it. Even then, the total stays within four \
            times the limit. Queries of rules do not count.
            """
        ),
        ConfigurationKey(
            "querier.largeQuerySamples",
            \.roles.querying.largeQuerySize,
            .integer(0...1_000_000_000_000),
            for: [.querier],
            """
            A query that reads more samples than this is divided among the queriers. For this threshold, each series \
            that the query reads counts as 100 extra samples. With 0, this querier neither divides its own queries nor \
            helps other queriers, and does not listen on `querier.rpcListen`.
            """
        ),
        ConfigurationKey(
            "querier.rpcListen",
            \.rpc.querierListen,
            .optionalAddress,
            for: [.querier],
            default:
                "a free port on the host of `http.listen`, or on loopback if neither TLS files nor `rpc.plaintext` are set",
            """
            Address and port on which this querier accepts parts of large queries from other queriers. It publishes \
            the address in the database, together with a secret that callers must present.
            """
        ),
        ConfigurationKey(
            "querier.tenantFederation",
            \.roles.querier.allowsFederation,
            .boolean,
            for: queriers,
            """
            Whether a request may read the data of several tenants, which the header `X-Scope-OrgID` names as `a|b`. \
            If clients can choose the header themselves, switch it off.
            """
        ),
        ConfigurationKey(
            "querier.slowQuery",
            \.roles.querier.slowQuery,
            .duration(.zero...Duration.seconds(3600)),
            for: queriers,
            """
            Queries that take at least this long are logged, with a breakdown of where the time was spent; 0 turns \
            this log off.
            """
        ),
    ]
}
