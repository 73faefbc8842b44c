/** Products and their stock. */
@NullMarked
package io.ashlar.examples.shop.catalog;

import org.jspecify.annotations.NullMarked;
