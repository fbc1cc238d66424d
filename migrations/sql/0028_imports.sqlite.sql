-- Why: no ingester has a copy of an imported block, so a restore or failover could lose it unnoticed. Ingesters remember
-- the time of the latest import, and record a loss if no row includes that time any more.

-- A row for each term of the database in which imports have stored blocks. A database that goes back begins a new term,
-- so later imports cannot hide the lost ones.
create table imports (
    term text primary key,
    -- When the first and the last block were stored, in milliseconds since the Unix epoch.
    first_at integer not null,
    last_at integer not null
);
