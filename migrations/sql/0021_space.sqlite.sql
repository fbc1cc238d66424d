-- Why: the doctor compares the bytes of the blocks in the database with the space that they take.

create index blocks_in_database on blocks (size) where object_key is null;
