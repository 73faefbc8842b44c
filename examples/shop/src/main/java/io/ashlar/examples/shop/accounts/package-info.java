/** Users, their login, and the OAuth 2 authorization server. */
@NullMarked
package io.ashlar.examples.shop.accounts;

import org.jspecify.annotations.NullMarked;
