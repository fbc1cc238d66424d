-- Why: PostgreSQL records its terms, so that processes notice a failover. A file has no standby, and no process outlives
-- its replacement, so there is nothing to do.

select 1;
