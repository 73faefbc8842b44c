package io.ashlar.rpc.call;

/** An exception with final fields. It is not nested, so that it can become a hidden class. */
final class SoldOutException extends Exception {
  private static final long serialVersionUID = 1L;

  final String item;
  final int missing;

  SoldOutException(String item, int missing) {
    super(missing + " times " + item);
    this.item = item;
    this.missing = missing;
  }
}
