package io.ashlar.rpc.call;

/** How the caller of a method gets its result. */
public enum CallStyle {
  /** It waits. */
  BLOCKING,
  /** It gets a stage. */
  ASYNC,
  /** There is none. */
  ONE_WAY
}
