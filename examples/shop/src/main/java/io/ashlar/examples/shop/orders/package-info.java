/** Orders as event streams, the saga that fulfils them, and flash sales. */
@NullMarked
package io.ashlar.examples.shop.orders;

import org.jspecify.annotations.NullMarked;
