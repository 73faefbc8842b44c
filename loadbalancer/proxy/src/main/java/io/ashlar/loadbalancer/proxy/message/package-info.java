/** HTTP messages: the strict parser, header fields and the framing of bodies. No I/O. */
@NullMarked
package io.ashlar.loadbalancer.proxy.message;

import org.jspecify.annotations.NullMarked;
