/**
 * The calls and messages between the parts. A part knows no other type of another part. In one
 * process the interfaces are Spring beans; between processes they are rpc clients.
 */
@NullMarked
package io.ashlar.examples.shop.contract;

import org.jspecify.annotations.NullMarked;
