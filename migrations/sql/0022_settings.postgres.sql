-- Why: a process with another replication factor than the ingesters gives incomplete answers without a warning, and one
-- that reads the ring less often than they expect loses writes in a rollout.

-- The settings of the ingester; intervals are in milliseconds. Null: an earlier version has registered.
alter table ring_members add column replication_factor bigint;
alter table ring_members add column poll_interval bigint;
alter table ring_members add column heartbeat_interval bigint;
