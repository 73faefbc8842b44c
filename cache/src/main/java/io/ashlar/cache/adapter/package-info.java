/** What the JCache provider needs beyond the cache's API. It is exported only to that module. */
@NullMarked
package io.ashlar.cache.adapter;

import org.jspecify.annotations.NullMarked;
