-- Why: a copy of the database may lack rows, for example after the repair of a damaged file.

-- The number of rows of blocks.
create table catalog_totals (
    tenant text not null,
    -- start_time / 86400000.
    day integer not null,
    block_count integer not null,
    primary key (tenant, day)
) strict, without rowid;

-- The term in which the totals were last compared with the catalog.
alter table cluster add column catalog_term text not null default '';
-- When they are compared again, in milliseconds since the Unix epoch.
alter table cluster add column catalog_due_at integer not null default 0;

insert into catalog_totals select tenant_id, start_time / 86400000, count(*) from blocks group by 1, 2;

create trigger block_added after insert on blocks
begin
    insert into catalog_totals values (new.tenant_id, new.start_time / 86400000, 1)
    on conflict (tenant, day) do update set block_count = block_count + 1;
end;

create trigger block_subtracted after delete on blocks when old.state = 'retired'
begin
    update catalog_totals set block_count = block_count - 1
    where tenant = old.tenant_id and day = old.start_time / 86400000;
    delete from catalog_totals
    where tenant = old.tenant_id and day = old.start_time / 86400000 and block_count <= 0;
end;
