package io.ashlar.rpc.server;

import io.ashlar.rpc.Allow;

/** The listing of a service. It is a call like any other, so interceptors decide who may see it. */
interface Listing {
  @Allow("rpc:describe")
  Object describe();
}
