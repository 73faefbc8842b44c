/** Payments through an outside provider, and the provider's webhook. */
@NullMarked
package io.ashlar.examples.shop.payments;

import org.jspecify.annotations.NullMarked;
