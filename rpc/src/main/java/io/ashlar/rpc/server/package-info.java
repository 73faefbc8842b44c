/** The server: reads requests, runs handlers and writes their responses. */
@NullMarked
package io.ashlar.rpc.server;

import org.jspecify.annotations.NullMarked;
