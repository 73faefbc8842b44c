/** Routes: the requests that they match, and their actions. Immutable values. */
@NullMarked
package io.ashlar.loadbalancer.proxy.route;

import org.jspecify.annotations.NullMarked;
