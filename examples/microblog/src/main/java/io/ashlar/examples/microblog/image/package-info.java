/** Stores images by their content hash, resizes them, and serves them through an edge cache. */
@NullMarked
package io.ashlar.examples.microblog.image;

import org.jspecify.annotations.NullMarked;
