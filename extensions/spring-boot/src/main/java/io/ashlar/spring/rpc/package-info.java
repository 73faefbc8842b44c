/**
 * The server behind {@link io.ashlar.spring.RpcService} and injected clients, configured by {@code
 * ashlar.rpc}.
 */
@NullMarked
package io.ashlar.spring.rpc;

import org.jspecify.annotations.NullMarked;
