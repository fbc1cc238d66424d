-- Why: a database goes back in time when a standby that lags is promoted, or when a backup is restored. Processes have to
-- notice it, and ingesters have to store again what it has lost. Times are milliseconds since the Unix epoch.

-- A term is one run of one server on one copy of the data; only that server changes the term's row.
create table store_terms (
    term text collate "C" primary key,
    -- Ingesters move it on about once a second. A process that has seen a greater one knows that commits are lost.
    progress bigint not null,
    -- When a process first noted that commits of an earlier term are lost; null if none has.
    went_back_at bigint,
    -- When an operator declared this state of the database to be the one that counts; null if none has.
    restored_at bigint
);

-- Ingesters that have not yet compared what they flushed in earlier terms with the catalog.
create table unchecked_ingesters (
    instance text collate "C" primary key,
    -- The times of the samples that it may have flushed after `reached`; the end is not included.
    start_time bigint not null,
    end_time bigint not null,
    -- The progress of the term before the one in which it was listed.
    reached bigint not null,
    -- When it was listed, or when a process last noted that commits are lost.
    since bigint not null,
    went_back boolean not null default false,
    -- It does not know what it has flushed, because its disk is new or damaged.
    cannot_tell boolean not null default false
);

-- Whether an ingester has committed the request again after the database had lost it.
alter table deletions add column is_repeated boolean not null default false;
-- Ingesters ask for the newest requests of all tenants every second.
create index deletions_by_time on deletions (requested_at);
create index deletions_by_number on deletions (number);

-- Processes may know numbers that the database has lost, so these must not be given out again. SECURITY DEFINER, so that
-- a role that does not own the sequences can call it.
create function skip_known_numbers() returns void
    language sql security definer set search_path from current as $body$
    select setval(name::regclass, nextval(name::regclass) + 1000000)
    from unnest(array['lease_epochs', 'ha_election_versions', 'tenant_overrides_versions', 'rule_group_versions',
        'deletion_numbers']) as name
$body$;
