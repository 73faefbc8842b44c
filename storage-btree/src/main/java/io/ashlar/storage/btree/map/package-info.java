/**
 * Sorted maps in memory.
 *
 * <p>{@link io.ashlar.storage.btree.map.BPlusTreeMap} is a {@code NavigableMap} that is not
 * thread-safe. {@link io.ashlar.storage.btree.picture.TreeShape} describes a tree, for example to
 * render images.
 *
 * <p>The map is explained in the internal classes: {@code CountedTree} (how nodes split, borrow and
 * merge), {@code InnerNode} (how separators move), {@code KeyOrder} (how a key is found in a node)
 * and {@code Slots} (how node arrays grow without wasting memory). They are based on
 *
 * <ul>
 *   <li>R. Bayer, E. McCreight: Organization and Maintenance of Large Ordered Indexes, 1972: the
 *       B-tree
 *   <li>D. Comer: The Ubiquitous B-Tree, 1979: all entries in linked leaves, the B+tree
 *   <li>G. Graefe: Modern B-Tree Techniques, 2011: key prefixes, bulk loads, and a survey of the
 *       rest
 * </ul>
 */
@NullMarked
package io.ashlar.storage.btree.map;

import org.jspecify.annotations.NullMarked;
