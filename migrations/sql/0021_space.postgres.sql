-- Why: a partition keeps the space of deleted blocks for as long as it has one block. It is therefore copied without its
-- holes, in short steps beside which it is read and written.

create index blocks_in_database on blocks (size) where object_key is null;

-- The partition to copy next: of those that are at least a quarter empty, the one whose copy needs the least space.
create function sparse_block_pages_partition() returns text
language plpgsql set search_path from current as $body$
declare
    partition text;
    needed bigint;
    chosen text;
    least_needed bigint;
begin
    for partition in
        select relname from pg_inherits join pg_class on pg_class.oid = inhrelid
        where inhparent = 'block_pages'::regclass
    loop
        -- More than a new copy takes, so that none is copied again. Short values may leave a quarter of a page empty.
        execute format(
            'select coalesce(sum(octet_length(data) * 1.05 + least(octet_length(data), 2048) + 400), 0) from %I',
            partition) into needed;
        continue when pg_total_relation_size(partition::regclass) <= needed * 1.25 + 131072 or needed >= least_needed;
        chosen := partition;
        least_needed := needed;
    end loop;
    return chosen;
end
$body$;

-- Copies rows of a partition that meet a condition, up to 64 MiB; returns their bytes.
create function copy_block_pages(partition text, condition text) returns bigint
language plpgsql set search_path from current as $body$
declare
    copied bigint;
begin
    execute format(
        'with added as (insert into block_pages_copy select tenant_id, block_id, start_time, slab, data from ('
        '    select *, sum(octet_length(data)) over (order by tenant_id, block_id, start_time, slab) as total'
        '    from (select * from %I pages where %s order by tenant_id, block_id, start_time, slab limit 4096) found'
        ') counted where total <= 67108864 returning octet_length(data) + 1 as size)'
        'select coalesce(sum(size), 0) from added', partition, condition) into copied;
    return copied;
end
$body$;

-- Does one step of a copy, and returns whether there may be more to do. The table block_pages_copy has the name of its
-- partition as its comment.
--
-- The last step locks out every reader for a moment, so the caller sets lock_timeout. Nothing is copied while the pages
-- are published, because a subscriber would stop at a table that it does not have.
create function shrink_block_pages(gives_up boolean) returns boolean
language plpgsql security definer set search_path from current as $body$
declare
    is_same constant text := '(copied.tenant_id, copied.block_id, copied.start_time, copied.slab)'
        ' = (pages.tenant_id, pages.block_id, pages.start_time, pages.slab)';
    is_absent constant text := format('not exists (select from block_pages_copy copied where %s)', is_same);
    partition text;
    bounds text;
    is_later text;
begin
    if not pg_try_advisory_xact_lock(7308328620123251042) then
        return false;
    end if;
    perform set_config('engram.all_tenants', 'on', true);
    partition := obj_description(to_regclass('block_pages_copy'), 'pg_class');
    if gives_up or exists (select from pg_publication_tables
                           where schemaname = current_schema() and tablename like 'block\_pages%') then
        drop table if exists block_pages_copy;
        return false;
    end if;

    if to_regclass(partition) is null then
        drop table if exists block_pages_copy;
        partition := sparse_block_pages_partition();
        if partition is null then
            return false;
        end if;
        create table block_pages_copy (like block_pages including all);
        create policy tenant_rows on block_pages_copy
            using (tenant_id = current_setting('engram.tenant', true)
                or current_setting('engram.all_tenants', true) = 'on');
        alter table block_pages_copy enable row level security, force row level security;
        -- With this constraint, attaching the table does not read it.
        execute format('alter table block_pages_copy add constraint within_bounds check (%s)',
            pg_get_partition_constraintdef(partition::regclass));
        execute format('comment on table block_pages_copy is %L', partition);
        return true;
    end if;

    select format('(tenant_id, block_id, start_time, slab) > (%L, %L, %L, %L)', tenant_id, block_id, start_time, slab)
    into is_later from block_pages_copy order by tenant_id desc, block_id desc, start_time desc, slab desc limit 1;
    if copy_block_pages(partition, coalesce(is_later, 'true')) > 0 then
        return true;
    end if;
    -- Rows never change, so only those that were added or deleted meanwhile are left.
    if copy_block_pages(partition, is_absent) > 4194304 then
        return true;
    end if;
    execute format('lock table %I in share mode', partition);
    while copy_block_pages(partition, is_absent) > 0 loop
    end loop;
    execute format('delete from block_pages_copy copied where not exists (select from %I pages where %s)',
        partition, is_same);

    select pg_get_expr(relpartbound, oid) into bounds from pg_class where oid = partition::regclass;
    lock table only block_pages in access exclusive mode;
    -- A dump takes its snapshot before its locks, and would not see the rows that were copied in between.
    if exists (select from pg_stat_activity where datname = current_database() and application_name = 'pg_dump') then
        raise lock_not_available using message = 'a dump of the database has begun';
    end if;
    execute format('drop table %I', partition);
    comment on table block_pages_copy is null;
    execute format('alter index block_pages_copy_pkey rename to %I', partition || '_pkey');
    execute format('alter table block_pages_copy rename to %I', partition);
    execute format('alter table block_pages attach partition %I %s', partition, bounds);
    execute format('alter table %I drop constraint within_bounds', partition);
    return true;
end
$body$;
