/** A microblog on all modules. {@code design.md} explains how its packages work together. */
@NullMarked
package io.ashlar.examples.microblog;

import org.jspecify.annotations.NullMarked;
