/**
 * Describes the structure of a tree and renders it as text, SVG, Graphviz or a step-by-step HTML
 * animation.
 */
@NullMarked
package io.ashlar.storage.btree.picture;

import org.jspecify.annotations.NullMarked;
