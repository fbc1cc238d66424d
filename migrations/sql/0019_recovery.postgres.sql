-- Why: the bucket alone has to be enough to rebuild the catalog, and an object may be deleted only if this catalog has
-- released it. Times that are plain numbers are milliseconds since the Unix epoch.

-- Further names that begin keys of this store, because it has recovered the objects of another database.
alter table bucket add column former_stores text[] not null default '{}';
-- JSON: what this database knows of the owner of the bucket; '' before it has claimed it.
alter table bucket add column ownership text not null default '';
-- The term of the database in which the newest sweep began, and 1 if the database owned the bucket then.
alter table bucket add column sweep_term text not null default '';
alter table bucket add column sweep_by_owner integer not null default 1;
-- Objects that the last finished sweep found and that the catalog has never known.
alter table bucket add column unknown_count bigint not null default 0;

-- The value of deletions_seen in the description of the object; -1 if the bucket has no description.
alter table blocks add column described_seen bigint not null default -1;
-- When the bytes of the object were last compared with the block's id, and 1 if they differed.
alter table blocks add column checked_at bigint not null default 0;
alter table blocks add column is_damaged integer not null default 0;

create index blocks_to_describe on blocks (object_key)
    where state = 'live' and object_key is not null and described_seen <> deletions_seen;
create index blocks_to_check on blocks (checked_at) where state = 'live' and object_key is not null;
create index blocks_damaged on blocks (object_key) where state = 'live' and object_key is not null and is_damaged = 1;

-- 1 once the bucket has the request.
alter table deletions add column is_described integer not null default 0;

create index deletions_to_describe on deletions (number) where is_described = 0;

-- Deletion requests that a recovery has found in the bucket. Compactors do not apply them.
create table recovered_deletions (
    tenant_id text collate "C" not null check (tenant_id <> ''),
    -- The name of the request in the bucket.
    name text collate "C" not null,
    selectors text[] not null,
    start_time bigint not null,
    end_time bigint not null,
    requested_at bigint not null,
    -- 1 if an operator has left it undone.
    is_undone integer not null,
    primary key (tenant_id, name)
);

-- The only objects that a sweep may delete.
create table released_objects (
    object_key text collate "C" primary key,
    tenant text collate "C" not null,
    start_time bigint not null,
    end_time bigint not null,
    -- 'uploading': a row of blocks may still come to name it. 'retired': a row has ceased to name it. 'marked': the bucket
    -- needs to learn nothing more of it.
    state text not null check (state in ('uploading', 'retired', 'marked')),
    released_at timestamptz not null
);

create index released_objects_to_mark on released_objects (released_at) where state = 'retired';

create policy tenant_rows on recovered_deletions
    using (tenant_id = current_setting('engram.tenant', true)
        or current_setting('engram.all_tenants', true) = 'on');
alter table recovered_deletions enable row level security, force row level security;

-- Triggers, so that processes of the previous version release objects too. The removal of a live row releases nothing,
-- because Engram never does that.
create function release_object() returns trigger
language plpgsql security definer set search_path from current as $body$
begin
    insert into released_objects
    values (old.object_key, old.tenant_id, old.start_time, old.end_time, 'retired', clock_timestamp())
    on conflict (object_key) do update set state = excluded.state, released_at = excluded.released_at;
    return null;
end
$body$;

create trigger block_removed after delete on blocks for each row
    when (old.object_key is not null and old.state = 'retired') execute function release_object();
create trigger block_moved_back after update of object_key on blocks for each row
    when (old.object_key is not null and new.object_key is distinct from old.object_key)
    execute function release_object();
