package io.ashlar.rpc.grpc;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ashlar.rpc.Metadata;
import io.ashlar.rpc.call.Failure;
import io.ashlar.rpc.wire.StatusCodes;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * Converts metadata and status codes. The values of binary keys, which end in {@code -bin}, are
 * Base64.
 */
final class GrpcHeaders {
  private static final Set<String> TRANSPORT_KEYS =
      Set.of(
          "content-type",
          "content-length",
          "te",
          "connection",
          "keep-alive",
          "transfer-encoding",
          "upgrade");

  /** Clients limit all trailers to 8 KiB, and a percent-encoded character can take nine bytes. */
  private static final int MAX_DESCRIPTION_CHARS = 768;

  private GrpcHeaders() {}

  /**
   * Returns the metadata of a request. The values of a repeated key are joined with commas, as in
   * HTTP.
   *
   * @throws IllegalArgumentException if a header is invalid, or the call has several authorization
   *     headers
   */
  static Metadata metadataOf(io.grpc.Metadata headers) {
    Map<String, String> entries = new TreeMap<>();
    for (String key : headers.keys()) {
      if (isReserved(key)) {
        continue;
      }
      List<String> values = new ArrayList<>();
      if (isBinary(key)) {
        Objects.requireNonNull(headers.getAll(binaryKey(key)))
            .forEach(bytes -> values.add(Base64.getEncoder().encodeToString(bytes)));
      } else {
        Objects.requireNonNull(headers.getAll(textKey(key))).forEach(values::add);
      }
      if (key.equals("authorization") && values.size() > 1) {
        throw new IllegalArgumentException(
            "the call has " + values.size() + " authorization headers");
      }
      entries.put(key, String.join(",", values));
    }
    return Metadata.of(entries);
  }

  /**
   * Returns about the size of metadata in the native protocol, where each key and each value is
   * preceded by a length of at least one byte.
   */
  static int sizeOf(Metadata metadata) {
    return metadata.asMap().entrySet().stream()
        .mapToInt(entry -> entry.getKey().length() + entry.getValue().length() + 2)
        .sum();
  }

  /**
   * Returns the trailers of a response.
   *
   * @throws IllegalArgumentException if gRPC cannot send an entry
   */
  static io.grpc.Metadata trailersOf(Metadata metadata) {
    io.grpc.Metadata trailers = new io.grpc.Metadata();
    metadata
        .asMap()
        .forEach((key, value) -> {
          if (isReserved(key) || !US_ASCII.newEncoder().canEncode(value)) {
            throw new IllegalArgumentException(key + " is reserved, or its value is not ASCII");
          } else if (isBinary(key)) {
            trailers.put(binaryKey(key), Base64.getDecoder().decode(value));
          } else {
            trailers.put(textKey(key), value);
          }
        });
    return trailers;
  }

  /** Adds the delay of a rate limit, which gRPC's retries honor. A negative one means never. */
  static void putPushback(io.grpc.Metadata trailers, long nanos) {
    long millis =
        nanos == Long.MAX_VALUE ? -1 : Math.min(Integer.MAX_VALUE, Math.ceilDiv(nanos, 1_000_000));
    trailers.put(textKey("grpc-retry-pushback-ms"), Long.toString(millis));
  }

  static Status statusOf(Failure failure) {
    String message = failure.message();
    return Status.fromCodeValue(StatusCodes.numberOf(failure.code()))
        .withDescription(message.substring(0, Math.min(message.length(), MAX_DESCRIPTION_CHARS)));
  }

  private static boolean isReserved(String key) {
    return key.startsWith(":") || key.startsWith("grpc-") || TRANSPORT_KEYS.contains(key);
  }

  private static boolean isBinary(String key) {
    return key.endsWith(io.grpc.Metadata.BINARY_HEADER_SUFFIX);
  }

  private static io.grpc.Metadata.Key<byte[]> binaryKey(String key) {
    return io.grpc.Metadata.Key.of(key, io.grpc.Metadata.BINARY_BYTE_MARSHALLER);
  }

  private static io.grpc.Metadata.Key<String> textKey(String key) {
    return io.grpc.Metadata.Key.of(key, io.grpc.Metadata.ASCII_STRING_MARSHALLER);
  }
}
