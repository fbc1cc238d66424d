#include "engram_jemalloc.h"

// Tables and chunks lie all over the memory: with pages of 2 MiB, the processor finds each place much faster. One arena
// for each core, because what one arena has freed is of no use to the others. Without a thread of its own, an
// arena gives freed memory back only while it is in use.
const char *malloc_conf = "thp:always,percpu_arena:percpu,background_thread:true";
