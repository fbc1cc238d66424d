-- Why: a series that a retention rule has removed leaves no trace. Once that rule is changed, only this table can tell
-- that the remaining series give wrong ratios.

create table applied_retentions (
    tenant_id text collate "C" not null check (tenant_id <> ''),
    -- A hash of the policy.
    digest bigint not null,
    -- The same text as in retention_policies.
    policy text not null,
    -- When the policy last removed series, in milliseconds since the Unix epoch.
    applied_at bigint not null,
    primary key (tenant_id, digest)
);

create policy tenant_rows on applied_retentions
    using (tenant_id = current_setting('engram.tenant', true)
        or current_setting('engram.all_tenants', true) = 'on');
alter table applied_retentions enable row level security, force row level security;
