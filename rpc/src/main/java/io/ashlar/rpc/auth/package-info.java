/**
 * Bearer tokens: {@link io.ashlar.rpc.auth.JwtAuthentication} checks them at a server, and {@link
 * io.ashlar.rpc.auth.BearerTokens} sends and renews them at a client. Parsing and cryptography are
 * provided by {@code com.nimbusds:nimbus-jose-jwt}, which is an optional dependency.
 */
@NullMarked
package io.ashlar.rpc.auth;

import org.jspecify.annotations.NullMarked;
