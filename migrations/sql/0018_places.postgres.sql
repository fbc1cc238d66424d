-- Why: while an ingester is read-only or leaves, another one takes its place in tenant shards. A querier that did not
-- read the ring in that time has to learn of it, or it would not ask the other one.

-- When the ingester last got its place in shards back. Null: it has had its place since `registered_at`.
alter table ring_members add column placed_at timestamptz;
