/**
 * Tables of records on top of a {@link io.ashlar.storage.btree.BTreeStore}, with indexes,
 * constraints and a query planner, and without SQL or joins. Begin with {@link
 * io.ashlar.storage.btree.table.TableDefinition}.
 */
@NullMarked
package io.ashlar.storage.btree.table;

import org.jspecify.annotations.NullMarked;
