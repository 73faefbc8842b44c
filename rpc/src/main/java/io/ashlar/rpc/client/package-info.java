/** The client: routes calls to connections, retries them and completes them. */
@NullMarked
package io.ashlar.rpc.client;

import org.jspecify.annotations.NullMarked;
