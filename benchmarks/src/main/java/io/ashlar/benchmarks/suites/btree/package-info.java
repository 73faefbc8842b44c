/**
 * Suite {@code btree-map}: the sorted maps of {@code io.ashlar.storage.btree} compared with those
 * of the JDK, and the usual indexes of a course compared with each other.
 */
@NullMarked
package io.ashlar.benchmarks.suites.btree;

import org.jspecify.annotations.NullMarked;
