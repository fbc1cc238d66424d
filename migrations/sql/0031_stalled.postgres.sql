-- Why: one tenant whose flushes fail holds back `stored_through`. After the loss of a log or of an ingester, the queries
-- of all other tenants would count that ingester as missing until the one tenant is flushed.

-- The tenants whose flushes fail on the ingester, separated by commas. Null: there are none, or they are not known.
alter table ring_members add column stalled_tenants text;
-- The `stored_through` of all other tenants. It is null exactly if `stalled_tenants` is null.
alter table ring_members add column others_stored_through timestamptz;
