-- Why: an import may finish in a commit that a restore or failover loses. Its object then looks like an unfinished upload,
-- although it has the only copy of its samples. A sweep must report such an object, and must not remove it.

-- The term of the database in which an import began the upload. Null: the object is not from an import.
alter table released_objects add column import_term text;
