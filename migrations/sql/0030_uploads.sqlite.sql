-- Why: an import may finish in a commit that a restore or failover loses. Its object then looks like an unfinished upload,
-- although it has the only copy of its samples. A sweep must report such an object, and must not remove it.

-- The term of the database in which an import began the upload. Null: the object is not from an import.
alter table released_objects add column import_term text;

-- These triggers stay the same, but now name their columns, because SQLite otherwise needs a value for each column.
drop trigger block_removed;
drop trigger block_moved_back;

-- The removal of a live row releases nothing, because Engram never does that.
create trigger block_removed after delete on blocks
when old.object_key is not null and old.state = 'retired'
begin
    insert or replace into released_objects (object_key, tenant, start_time, end_time, state, released_at)
    values (old.object_key, old.tenant_id, old.start_time, old.end_time, 'retired',
        cast(round((julianday('now') - 2440587.5) * 86400000.0) as integer));
end;

create trigger block_moved_back after update of object_key on blocks
when old.object_key is not null and new.object_key is not old.object_key
begin
    insert or replace into released_objects (object_key, tenant, start_time, end_time, state, released_at)
    values (old.object_key, old.tenant_id, old.start_time, old.end_time, 'retired',
        cast(round((julianday('now') - 2440587.5) * 86400000.0) as integer));
end;
