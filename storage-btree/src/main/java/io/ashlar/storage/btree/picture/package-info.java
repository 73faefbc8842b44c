/**
 * Describes the structure of a tree and renders it as text, SVG, Graphviz or a step-by-step HTML
 * animation.
 *
 * <p>This package is exempt from the compatibility promise, so any release may change it.
 */
@NullMarked
package io.ashlar.storage.btree.picture;

import org.jspecify.annotations.NullMarked;
