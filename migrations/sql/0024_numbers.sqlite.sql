-- Why: PostgreSQL skips numbers after a failover. A file has no standby, so there is nothing to do.

select 1;
