-- Why: PostgreSQL records the timelines of its terms. A file has no standby, so there is nothing to do.

select 1;
