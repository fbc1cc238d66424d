// XXH3 for processors with AVX2, whatever the rest is compiled for: series keys are mostly longer than
// 240 bytes, and registers twice as wide take half of the time for them. The hash is the same.
#if defined(__x86_64__)

#include <immintrin.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#pragma clang attribute push(__attribute__((target("avx2"))), apply_to = function)

#define XXH_VECTOR 2  // XXH_AVX2
#include "engram_hashing.h"

// The table that XXH3 makes of a seed takes a third of the time of a hash. Most series in a row have the same seed.
static _Thread_local struct {
    _Alignas(64) uint8_t table[XXH3_SECRET_DEFAULT_SIZE];
    uint64_t seed;
    int is_made;
} latest;

// Flattened, so that the size of the table is a constant and the sums stay in registers.
__attribute__((flatten)) engram_hash128 engram_xxh3_128_wide(const void *bytes, size_t count, uint64_t seed) {
    if (latest.seed != seed || !latest.is_made) {
        XXH3_generateSecret_fromSeed(latest.table, seed);
        latest.seed = seed;
        latest.is_made = 1;
    }
    XXH128_hash_t hash =
        XXH3_128bits_withSecretandSeed(bytes, count, latest.table, sizeof latest.table, seed);
    return (engram_hash128){hash.low64, hash.high64};
}

__attribute__((flatten)) uint64_t engram_xxh3_64_wide(const void *bytes, size_t count, uint64_t seed) {
    return XXH3_64bits_withSeed(bytes, count, seed);
}

#pragma clang attribute pop

#endif
