package io.ashlar.kafka.streams;

import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.DslStoreFormat;
import org.apache.kafka.streams.kstream.EmitStrategy;
import org.apache.kafka.streams.state.BuiltInDslStoreSuppliers;
import org.apache.kafka.streams.state.DslKeyValueParams;
import org.apache.kafka.streams.state.DslSessionParams;
import org.apache.kafka.streams.state.DslStoreSuppliers;
import org.apache.kafka.streams.state.DslWindowParams;
import org.apache.kafka.streams.state.HeadersBytesStoreSupplier;
import org.apache.kafka.streams.state.KeyValueBytesStoreSupplier;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.SessionBytesStoreSupplier;
import org.apache.kafka.streams.state.SessionStore;
import org.apache.kafka.streams.state.WindowBytesStoreSupplier;
import org.apache.kafka.streams.state.WindowStore;

/**
 * Makes Kafka Streams keep its key-value, window and session stores in Ashlar's LSM store instead
 * of RocksDB. Thread-safe.
 *
 * <pre>{@code
 * properties.put(StreamsConfig.DSL_STORE_SUPPLIERS_CLASS_CONFIG, LsmStoreSuppliers.class);
 * properties.put(LsmStoreSuppliers.MEMORY_BYTES_CONFIG, 256 << 20);
 * }</pre>
 *
 * <p>All stores of a process share one memory budget on the heap, and one set of background
 * threads. The stores write no log of their own, because Kafka restores them from their changelog
 * topics. With the Processor API, pass the result of a method of this class to a builder of {@code
 * Stores}.
 *
 * <p>Aggregations with {@link EmitStrategy#onWindowClose()} keep their RocksDB stores.
 *
 * <p>The stores cannot read RocksDB's files. When you switch between the two, call {@code
 * KafkaStreams.cleanUp()} once, so that the state is restored from the changelog.
 */
public final class LsmStoreSuppliers implements DslStoreSuppliers {
  /**
   * The property that sets the memory of all stores of the process, in bytes, at least 1 MiB. The
   * default is a quarter of the maximum heap. Applications that run in one process at the same time
   * must not set different sizes.
   */
  public static final String MEMORY_BYTES_CONFIG = "ashlar.memory.bytes";

  /** Kafka's own stores use the same segments: half of the retention, and at least a minute. */
  private static final long MIN_SEGMENT_MILLIS = 60_000;

  /**
   * Creates the suppliers. Kafka Streams calls this constructor.
   *
   * @throws ConfigException if the version of Kafka Streams is not 4.4
   */
  public LsmStoreSuppliers() {
    SupportedSetup.requireVersion(SupportedSetup.runningVersion());
  }

  /**
   * Checks the application's configuration.
   *
   * @throws ConfigException if {@code enable.transactional.statestores} is set
   */
  @Override
  public void configure(Map<String, ?> configuration) {
    SupportedSetup.requireSettings(configuration);
  }

  @Override
  public KeyValueBytesStoreSupplier keyValueStore(DslKeyValueParams params) {
    return params.dslStoreFormat() == DslStoreFormat.HEADERS
        ? new HeadersKeyValueSupplier(params)
        : new KeyValueSupplier(params);
  }

  @Override
  public WindowBytesStoreSupplier windowStore(DslWindowParams params) {
    if (needsTimeOrder(params.emitStrategy())) {
      return BuiltInDslStoreSuppliers.ROCKS_DB.windowStore(params);
    }
    long retention = params.retentionPeriod().toMillis();
    long windowSize = params.windowSize().toMillis();
    if (windowSize < 0 || windowSize > retention) {
      throw new IllegalArgumentException(
          "the window size of store %s is %d ms, but must be from 0 to its retention of %d ms"
              .formatted(params.name(), windowSize, retention));
    }
    return params.dslStoreFormat() == DslStoreFormat.HEADERS
        ? new HeadersWindowSupplier(params)
        : new WindowSupplier(params);
  }

  @Override
  public SessionBytesStoreSupplier sessionStore(DslSessionParams params) {
    if (needsTimeOrder(params.emitStrategy())) {
      return BuiltInDslStoreSuppliers.ROCKS_DB.sessionStore(params);
    }
    return params.storeFormat() == DslStoreFormat.HEADERS
        ? new HeadersSessionSupplier(params)
        : new SessionSupplier(params);
  }

  /**
   * Returns whether the store must scan in time order. Kafka emits final results in the order of a
   * scan. These stores scan by key, so time would go backward, and a following window would drop
   * results as late.
   */
  private static boolean needsTimeOrder(EmitStrategy strategy) {
    return strategy.type() == EmitStrategy.StrategyType.ON_WINDOW_CLOSE;
  }

  private static long segmentMillis(long retentionMillis) {
    return Math.max(retentionMillis / 2, MIN_SEGMENT_MILLIS);
  }

  private static class KeyValueSupplier implements KeyValueBytesStoreSupplier {
    private final DslKeyValueParams params;

    KeyValueSupplier(DslKeyValueParams params) {
      this.params = params;
    }

    @Override
    public String name() {
      return params.name();
    }

    @Override
    public KeyValueStore<Bytes, byte[]> get() {
      return switch (params.dslStoreFormat()) {
        case PLAIN -> new LsmKeyValueStore(name());
        case TIMESTAMPED -> new LsmKeyValueStore.Timestamped(name());
        case HEADERS -> new LsmKeyValueStore.WithHeaders(name());
      };
    }

    @Override
    public String metricsScope() {
      return "ashlar";
    }
  }

  private static class WindowSupplier implements WindowBytesStoreSupplier {
    private final DslWindowParams params;

    WindowSupplier(DslWindowParams params) {
      this.params = params;
    }

    @Override
    public long retentionPeriod() {
      return params.retentionPeriod().toMillis();
    }

    @Override
    public long windowSize() {
      return params.windowSize().toMillis();
    }

    @Override
    public WindowStore<Bytes, byte[]> get() {
      return switch (Objects.requireNonNullElse(
          params.dslStoreFormat(), DslStoreFormat.TIMESTAMPED)) {
        case PLAIN -> new LsmWindowStore(this);
        case TIMESTAMPED -> new LsmWindowStore.Timestamped(this);
        case HEADERS -> new LsmWindowStore.WithHeaders(this);
      };
    }

    @Override
    public String name() {
      return params.name();
    }

    @Override
    public String metricsScope() {
      return "ashlar-window";
    }

    @Override
    public long segmentIntervalMs() {
      return segmentMillis(retentionPeriod());
    }

    @Override
    public boolean retainDuplicates() {
      return params.retainDuplicates();
    }
  }

  private static class SessionSupplier implements SessionBytesStoreSupplier {
    private final DslSessionParams params;

    SessionSupplier(DslSessionParams params) {
      this.params = params;
    }

    @Override
    public String name() {
      return params.name();
    }

    @Override
    public long retentionPeriod() {
      return params.retentionPeriod().toMillis();
    }

    @Override
    public SessionStore<Bytes, byte[]> get() {
      return params.storeFormat() == DslStoreFormat.HEADERS
          ? new LsmSessionStore.WithHeaders(name(), retentionPeriod(), segmentIntervalMs())
          : new LsmSessionStore(name(), retentionPeriod(), segmentIntervalMs());
    }

    @Override
    public String metricsScope() {
      return "ashlar-session";
    }

    @Override
    public long segmentIntervalMs() {
      return segmentMillis(retentionPeriod());
    }
  }

  // Kafka's DSL chooses the format by the type of the supplier.

  private static final class HeadersKeyValueSupplier extends KeyValueSupplier
      implements HeadersBytesStoreSupplier {
    HeadersKeyValueSupplier(DslKeyValueParams params) {
      super(params);
    }
  }

  private static final class HeadersWindowSupplier extends WindowSupplier
      implements HeadersBytesStoreSupplier {
    HeadersWindowSupplier(DslWindowParams params) {
      super(params);
    }
  }

  private static final class HeadersSessionSupplier extends SessionSupplier
      implements HeadersBytesStoreSupplier {
    HeadersSessionSupplier(DslSessionParams params) {
      super(params);
    }
  }
}
