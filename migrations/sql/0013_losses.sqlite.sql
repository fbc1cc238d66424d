-- Why: samples can be lost with disks or with the database. Processes have to notice it, and what is lost for good has to be
-- said until an operator acknowledges it. All times are milliseconds since the Unix epoch.

-- One row. Calls to ingesters name the cluster, because addresses and names of ingesters repeat in other clusters.
create table cluster (
    id text primary key,
    -- The identity of the log of a single `engram`, which has no row in the ring. Null: there was none.
    log_id text,
    -- All that it took before this time is in blocks.
    log_stored_through integer,
    -- When it stopped. Null: it runs, or was killed.
    log_closed_at integer
) strict, without rowid;
insert into cluster (id) values (lower(hex(randomblob(16))));

-- The identity of the member's log. Null: an earlier version has registered.
alter table ring_members add column log_id text;

-- The member took samples between these times that its log no longer has. Null: it lacks none that are in no block.
alter table ring_members add column gap_start integer;
alter table ring_members add column gap_end integer;

create table data_losses (
    number integer primary key autoincrement,
    -- '' for all tenants.
    tenant text not null,
    -- The end is not included.
    start_time integer not null,
    end_time integer not null check (end_time > start_time),
    cause text not null,
    noticed_at integer not null,
    -- Null: queries of the range get a warning.
    acknowledged_at integer
) strict;
