#ifndef ENGRAM_JEMALLOC_H
#define ENGRAM_JEMALLOC_H

/// Options of jemalloc, which allocates all memory of an executable; those in the variable `MALLOC_CONF` win.
extern const char *malloc_conf;

#endif
