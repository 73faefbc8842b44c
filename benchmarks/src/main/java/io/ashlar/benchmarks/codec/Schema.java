package io.ashlar.benchmarks.codec;

import java.util.List;
import java.util.stream.IntStream;

/**
 * A nested record of about 1 KiB. It mirrors {@code google.protobuf.Type}, so that Protobuf can use
 * its generated code and the build needs no {@code protoc}.
 */
public record Schema(String name, List<Field> fields, List<String> oneofs, Source source) {
  static final Schema SAMPLE =
      new Schema(
          "shop.orders.v1.Order",
          IntStream.rangeClosed(1, 14)
              .mapToObj(i ->
                  new Field(
                      Kind.values()[i % 3],
                      i,
                      "line_item_" + i,
                      "type.example.org/shop.orders.Item" + i,
                      i % 2 == 0,
                      "lineItem" + i))
              .toList(),
          List.of("payment", "delivery"),
          new Source("shop/orders/v1/order.proto"));

  /** The type of a field. */
  public enum Kind {
    TYPE_INT64,
    TYPE_STRING,
    TYPE_MESSAGE
  }

  /** A field. */
  public record Field(
      Kind kind, int number, String name, String typeUrl, boolean packed, String jsonName) {}

  /** A file. */
  public record Source(String fileName) {}
}
