-- Why: a copy of the database may lack rows, for example because row-level security has hidden them from logical
-- replication, which also copies no sequences and needs a primary key for each table.

alter table access_token_changes add column id integer primary key default 1;

-- The number of rows of blocks, in a table without a policy.
create table catalog_totals (
    tenant text collate "C" not null,
    -- start_time / 86400000.
    day bigint not null,
    block_count bigint not null,
    primary key (tenant, day)
);

alter table cluster
    -- The term in which the totals were last compared with the catalog.
    add column catalog_term text not null default '',
    -- When they are compared again, in milliseconds since the Unix epoch.
    add column catalog_due_at bigint not null default 0;

create function count_blocks() returns trigger
language plpgsql security definer set search_path from current as $body$
begin
    if tg_op = 'INSERT' then
        insert into catalog_totals values (new.tenant_id, new.start_time / 86400000, 1)
        on conflict (tenant, day) do update set block_count = catalog_totals.block_count + 1;
    elsif old.state = 'retired' then
        update catalog_totals set block_count = block_count - 1
        where tenant = old.tenant_id and day = old.start_time / 86400000;
        delete from catalog_totals
        where tenant = old.tenant_id and day = old.start_time / 86400000 and block_count <= 0;
    end if;
    return null;
end
$body$;

-- Deferred, so that flushes of one tenant wait for each other only while they commit.
create constraint trigger block_counted after insert or delete on blocks deferrable initially deferred
    for each row execute function count_blocks();

select set_config('engram.all_tenants', 'on', true);
insert into catalog_totals select tenant_id, start_time / 86400000, count(*) from blocks group by 1, 2;

-- Raises each sequence to the greatest number that is stored. SECURITY DEFINER, so that a role that does not own the
-- sequences can call it.
create function raise_sequences() returns void
language plpgsql security definer set search_path from current as $body$
declare
    scope constant text := coalesce(current_setting('engram.all_tenants', true), '');
    counter record;
begin
    perform set_config('engram.all_tenants', 'on', true);
    for counter in
        select * from (values
            ('lease_epochs', (select max(epoch) from leases)),
            ('ha_election_versions', (select max(version) from ha_elections)),
            ('tenant_overrides_versions', (select max(version) from tenant_overrides)),
            ('rule_group_versions', (select max(version) from rule_groups)),
            ('deletion_numbers', greatest((select max(number) from deletions),
                (select max(deletions_seen) from ring_epochs), (select max(deletions_seen) from ring_members))),
            (pg_get_serial_sequence('data_losses', 'number'), (select max(number) from data_losses))
        ) as counters (name, stored)
        where stored > coalesce(pg_sequence_last_value(name::regclass), 0)
    loop
        -- Another transaction may have raised it and taken numbers meanwhile.
        perform pg_advisory_xact_lock(7308328620123251043);
        perform setval(counter.name::regclass, greatest(counter.stored, nextval(counter.name::regclass)));
    end loop;
    perform set_config('engram.all_tenants', scope, true);
end
$body$;
