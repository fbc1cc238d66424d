-- Why: a disk that is restored from a snapshot has the name of the log, but not its newest samples.

-- The stamp that the log has reached; a log with a smaller one is an older copy.
alter table ring_members add column log_stamp integer not null default 0;
alter table cluster add column log_stamp integer not null default 0;
