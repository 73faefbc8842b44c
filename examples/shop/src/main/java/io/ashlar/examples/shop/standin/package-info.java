/** The outside world: a payment provider and a mail server. They are not part of the shop. */
@NullMarked
package io.ashlar.examples.shop.standin;

import org.jspecify.annotations.NullMarked;
