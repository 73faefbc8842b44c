/** Configuration that every process needs: security, limits, errors, templates and OpenAPI. */
@NullMarked
package io.ashlar.examples.shop.platform;

import org.jspecify.annotations.NullMarked;
