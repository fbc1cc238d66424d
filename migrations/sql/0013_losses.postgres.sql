-- Why: samples can be lost with disks or with the database. Processes have to notice it, and what is lost for good has to be
-- said until an operator acknowledges it.

-- One row. Calls to ingesters name the cluster, because addresses and names of ingesters repeat in other clusters.
create table cluster (
    id text primary key,
    -- The identity of the log of a single `engram`, which has no row in the ring. Null: there was none.
    log_id text,
    -- All that it took before this time is in blocks; milliseconds since the Unix epoch.
    log_stored_through bigint,
    -- When it stopped. Null: it runs, or was killed.
    log_closed_at bigint
);
insert into cluster (id) values (md5(random()::text || clock_timestamp()::text));

alter table ring_members
    -- The identity of the member's log. Null: an earlier version has registered.
    add column log_id text,
    -- The member took samples between these times that its log no longer has. Null: it lacks none that are in no block.
    add column gap_start timestamptz,
    add column gap_end timestamptz;

create table data_losses (
    number bigint generated always as identity primary key,
    -- '' for all tenants.
    tenant text collate "C" not null,
    -- Milliseconds since the Unix epoch; the end is not included.
    start_time bigint not null,
    end_time bigint not null check (end_time > start_time),
    cause text not null,
    noticed_at timestamptz not null,
    -- Null: queries of the range get a warning.
    acknowledged_at timestamptz
);
