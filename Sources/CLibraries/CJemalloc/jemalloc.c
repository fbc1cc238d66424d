#include "engram_jemalloc.h"

// Tables and chunks lie all over the memory: with pages of 2 MiB, the processor finds each place much faster. One arena
// for each core, because what one arena has freed is of no use to the others. The background thread gives freed
// memory back to the system; without it, an idle process would keep that memory.
const char *malloc_conf = "thp:always,percpu_arena:percpu,background_thread:true";
