/** The channel to other nodes and to clients, and what is known about each of them. */
@NullMarked
package io.ashlar.kv.link;

import org.jspecify.annotations.NullMarked;
