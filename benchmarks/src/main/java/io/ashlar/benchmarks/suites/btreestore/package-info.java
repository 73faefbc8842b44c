/** The suite {@code btree-store}: the store compared with LMDB, SQLite, H2 and the LSM store. */
@NullMarked
package io.ashlar.benchmarks.suites.btreestore;

import org.jspecify.annotations.NullMarked;
