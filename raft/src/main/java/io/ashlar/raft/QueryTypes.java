package io.ashlar.raft;

import io.ashlar.network.codec.Codec;
import io.ashlar.network.codec.CompactCodec;
import io.ashlar.network.codec.Format;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The Java types of the queries and responses of a {@link QueryableStateMachine}. They are encoded
 * in the same way as {@link CommandTypes}. Thread-safe.
 *
 * @param <Q> the type of queries, usually a sealed interface of records. No command may have it
 * @param <A> the type of the responses to queries
 */
public final class QueryTypes<Q, A> {
  /** Null if the application has supplied a format. */
  final @Nullable Class<Q> queryClass;

  final DescribedFormat<Q> queries;
  final DescribedFormat<A> responses;

  private QueryTypes(@Nullable Class<Q> queryClass, Format<Q> queries, Format<A> responses) {
    this.queryClass = queryClass;
    this.queries = new DescribedFormat<>(queries);
    this.responses = new DescribedFormat<>(responses);
  }

  /**
   * {@return types that the {@link CompactCodec} encodes}
   *
   * @param queries the class of queries
   * @param responses the class of responses
   * @param <Q> the type of queries
   * @param <A> the type of responses
   * @throws IllegalArgumentException if a class cannot be encoded
   */
  public static <Q, A> QueryTypes<Q, A> of(Class<Q> queries, Class<A> responses) {
    Codec codec = CompactCodec.ofDefaults();
    return new QueryTypes<>(queries, codec.format(queries), codec.format(responses));
  }

  /**
   * {@return types in the formats of any {@link Codec}}
   *
   * @param queries the format of queries
   * @param responses the format of responses
   * @param <Q> the type of queries
   * @param <A> the type of responses
   */
  public static <Q, A> QueryTypes<Q, A> of(Format<Q> queries, Format<A> responses) {
    return new QueryTypes<>(null, queries, responses);
  }

  byte[] encodeQuery(Q query) {
    return queries.encode(Objects.requireNonNull(query, "query"));
  }
}
