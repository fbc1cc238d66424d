#ifndef ENGRAM_WEB_INTERFACE_H
#define ENGRAM_WEB_INTERFACE_H

#include <stddef.h>

/// A file of the web interface; both texts are UTF-8 and end with a zero byte.
typedef struct {
    /// Relative to the folder `page`.
    const char *path;
    const unsigned char *text;
} engram_web_file;

/// The file with this number, counted from 0; its path is null behind the last one.
engram_web_file engram_web_file_at(size_t index);

#endif
