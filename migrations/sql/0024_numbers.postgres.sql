-- Why: a second failover can lose the skip of the first one, and a skip of a fixed length then reuses its numbers. The
-- time in milliseconds is above all lost numbers, because the sequences grow more slowly.

create or replace function skip_known_numbers() returns void
    language sql security definer set search_path from current as $body$
    -- This lock, which raise_sequences also takes, keeps concurrent calls from lowering a sequence.
    select pg_advisory_xact_lock(7308328620123251043);
    select setval(name::regclass,
        greatest(nextval(name::regclass) + 1000, (extract(epoch from clock_timestamp()) * 1000)::bigint))
    from unnest(array['lease_epochs', 'ha_election_versions', 'tenant_overrides_versions', 'rule_group_versions',
        'deletion_numbers']) as name
$body$;
