-- Why: before applied_retentions existed, a retention rule that was lifted left only its marks on blocks. A mark does
-- not name the rule, and a later rule overwrites it, so any series may be missing up to the last marked block.

-- The policy '1' keeps every series for 1 ms. No other row has the digest -2, because hashes are odd.
insert into applied_retentions (tenant_id, digest, policy, applied_at)
select tenant_id, -2, '1', max(end_time) + 1 from blocks where retention_digest <> 0 group by tenant_id;
