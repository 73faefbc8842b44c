/** The threads and the waits of the cache and its adapters. This package is no part of the API. */
@NullMarked
package io.ashlar.cache.concurrent;

import org.jspecify.annotations.NullMarked;
