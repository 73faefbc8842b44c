/** JSON over HTTP/1.1, as the unary calls of the Connect protocol: requests, responses and CORS. */
@NullMarked
package io.ashlar.rpc.http;

import org.jspecify.annotations.NullMarked;
