/** The buckets that applications use: they turn objects into bytes, and methods into operations. */
@NullMarked
package io.ashlar.kv.bucket;

import org.jspecify.annotations.NullMarked;
