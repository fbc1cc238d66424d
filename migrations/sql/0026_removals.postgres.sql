-- Why: the warnings about removed series have to survive a recovery from the bucket, and have to include the retention
-- policies that were in force before applied_retentions existed.

-- When the last recovery ended, in milliseconds since the Unix epoch; 0 if there was none.
alter table bucket add column recovered_at bigint not null default 0;

-- 1 once the bucket has the policy with this time.
alter table applied_retentions add column is_described integer not null default 0;

-- The policy '0' keeps everything. Hashes are odd, so these even digests cannot collide with one.
select set_config('engram.all_tenants', 'on', true);
insert into applied_retentions (tenant_id, digest, policy, applied_at)
select tenant_id, 2 * number, policy,
    coalesce(replaced_at, (extract(epoch from clock_timestamp()) * 1000)::bigint)
from retention_policies where policy <> '0';
