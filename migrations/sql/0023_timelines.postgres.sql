-- Why: if a promoted standby lacks only the last second, the ingester that flushed may be the only process that can
-- notice it. While that ingester is down, the timeline tells such a failover from a harmless restart.

-- The timeline of the server. Null: it is unknown, or the database has moved to another timeline since.
alter table store_terms add column timeline bigint;
-- The timeline has changed since the last check of the ingester.
alter table unchecked_ingesters add column is_doubtful boolean not null default false;
