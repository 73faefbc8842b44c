/** Attacks on a running shop. They use nothing but HTTP and the demo's published clients. */
@NullMarked
package io.ashlar.examples.shop.attack;

import org.jspecify.annotations.NullMarked;
