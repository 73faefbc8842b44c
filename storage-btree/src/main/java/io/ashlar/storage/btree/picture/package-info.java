/** Descriptions of trees, and their drawings as text, SVG, Graphviz and an HTML film. */
@NullMarked
package io.ashlar.storage.btree.picture;

import org.jspecify.annotations.NullMarked;
