#pragma once

/// The commit that this build is made from; empty if it is unknown.
const char *_Nonnull engram_commit(void);
