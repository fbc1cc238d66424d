-- Why: before a ring has enough zones, one zone may get all copies of a sample. A querier that starts later has to
-- learn when the zones last changed, or it would tolerate the failure of that zone and omit the sample.

-- Both times are milliseconds since the Unix epoch.

-- When the ingester's zone joined the ring, or when one of its ingesters came from another zone. Null: it is not known.
alter table ring_members add column zone_since integer;
-- An earlier value of `stored_through`, which is null while a restarted ingester does not know it.
alter table ring_members add column was_stored_through integer;
