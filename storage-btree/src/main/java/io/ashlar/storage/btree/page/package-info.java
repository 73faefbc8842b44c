/** The store's pages: their format, their file, the cache, and the free space. */
@NullMarked
package io.ashlar.storage.btree.page;

import org.jspecify.annotations.NullMarked;
