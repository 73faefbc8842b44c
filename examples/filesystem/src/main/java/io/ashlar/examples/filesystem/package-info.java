/** A distributed file system in the style of GFS. The README lists its classes in reading order. */
@NullMarked
package io.ashlar.examples.filesystem;

import org.jspecify.annotations.NullMarked;
