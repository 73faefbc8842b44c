/**
 * Suite {@code btree-map}: the sorted maps of {@code io.ashlar.storage.btree} beside those of the
 * JDK and fastutil, and the usual indexes of a course beside each other.
 */
@NullMarked
package io.ashlar.benchmarks.suites.btree;

import org.jspecify.annotations.NullMarked;
