/** A shop on Spring Boot. Start with {@link io.ashlar.examples.shop.ShopApplication}. */
@NullMarked
package io.ashlar.examples.shop;

import org.jspecify.annotations.NullMarked;
