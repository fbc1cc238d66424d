#include "CBuildInformation.h"

const char *engram_commit(void) { return GIT_COMMIT; }
