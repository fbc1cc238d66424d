-- Why: a series that a retention rule has removed leaves no trace. Once that rule is changed, only this table can tell
-- that the remaining series give wrong ratios.

create table applied_retentions (
    tenant_id text not null check (tenant_id <> ''),
    -- A hash of the policy.
    digest integer not null,
    -- The same text as in retention_policies.
    policy text not null,
    -- When the policy last removed series, in milliseconds since the Unix epoch.
    applied_at integer not null,
    primary key (tenant_id, digest)
) strict, without rowid;
