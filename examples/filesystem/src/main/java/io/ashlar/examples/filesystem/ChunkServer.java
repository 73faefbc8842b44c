package io.ashlar.examples.filesystem;

import io.ashlar.examples.launcher.Node;
import io.ashlar.examples.launcher.Settings;
import io.ashlar.raft.FencedResource;
import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.Rate;
import io.ashlar.resilience.limiter.RateLimiter;
import io.ashlar.rpc.CloseableIterator;
import io.ashlar.rpc.RpcException;
import io.ashlar.rpc.RpcServer;
import io.ashlar.rpc.StatusCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores replicas. It knows nothing about files, and never calls the master. */
final class ChunkServer implements Node, Chunks {
  private static final Logger LOG = LoggerFactory.getLogger(ChunkServer.class);

  private interface DiskCall<T extends @Nullable Object> {
    T call() throws IOException;
  }

  private final ChunkStore store;
  private final FencedResource<ChunkStore> fence;
  private final ChunkServers peers;
  private final RateLimiter repairLimit;
  private final RateLimiter scrubLimit;
  private final RpcServer server;
  private final ScheduledExecutorService scrubber = Executors.newSingleThreadScheduledExecutor();

  ChunkServer(Settings settings) throws IOException {
    store = new ChunkStore(settings.directory());
    fence = FencedResource.of(store);
    peers = new ChunkServers(settings.timeout());
    repairLimit = blocksPerSecond(settings.number("REPAIR_MIB_PER_SECOND", 32, 10_000));
    scrubLimit = blocksPerSecond(settings.number("SCRUB_MIB_PER_SECOND", 2, 10_000));
    server =
        RpcServer.builder()
            .listenAddress(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), settings.port(8311)))
            .service(Chunks.class, this)
            .drainTime(Duration.ofSeconds(2))
            .build();
    long millis = settings.seconds("SCRUB_SECONDS", 10).toMillis();
    Object _ = scrubber.scheduleWithFixedDelay(this::scrub, millis, millis, TimeUnit.MILLISECONDS);
  }

  private static RateLimiter blocksPerSecond(long mebibytes) {
    Limit limit = Limit.tokenBucket(Rate.perSecond((mebibytes << 20) / Block.BYTES), 4);
    return RateLimiter.builder(limit).maxWait(Duration.ofMinutes(1)).build();
  }

  @Override
  public void write(Chunk chunk, CloseableIterator<Block> blocks) {
    try (ChunkStore.Draft draft = store.new Draft(chunk)) {
      if (chunk.servers().isEmpty()) {
        while (blocks.hasNext()) {
          draft.append(blocks.next());
        }
      } else {
        forward(chunk, blocks, draft);
      }
      draft.commit();
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /** The next server pulls the blocks through this one, so the slowest disk sets the pace. */
  private void forward(Chunk chunk, CloseableIterator<Block> blocks, ChunkStore.Draft draft)
      throws IOException {
    AtomicReference<IOException> ownFailure = new AtomicReference<>();
    CloseableIterator<Block> stored =
        new CloseableIterator<>() {
          @Override
          public boolean hasNext() {
            return blocks.hasNext();
          }

          @Override
          public Block next() {
            Block block = blocks.next();
            try {
              draft.append(block);
              return block;
            } catch (IOException e) {
              ownFailure.set(e);
              throw new UncheckedIOException(e);
            }
          }

          @Override
          public void close() {}
        };
    List<String> rest = chunk.servers();
    try {
      peers.at(rest.get(0)).write(chunk.on(rest.subList(1, rest.size())), stored);
    } catch (RpcException e) {
      IOException own = ownFailure.get();
      if (own != null) {
        throw own;
      }
      // The detail names the server that has failed, so that the client can avoid it.
      throw new RpcException(
          StatusCode.ABORTED, e.reason(), e.detail(String.class).orElse(rest.get(0)));
    }
  }

  @Override
  public CloseableIterator<Block> read(ChunkId id, int firstBlock) {
    return CloseableIterator.of(
        Stream.iterate(firstBlock, number -> number + 1)
            .map(number -> onDisk(() -> Optional.ofNullable(store.read(id, number))))
            .takeWhile(Optional::isPresent)
            .map(Optional::orElseThrow));
  }

  @Override
  public CompletableFuture<Inventory> inventory(long token) {
    rejectFormerLeader(token);
    return CompletableFuture.completedFuture(onDisk(store::inventory));
  }

  @Override
  public void copy(long token, Chunk chunk) {
    rejectFormerLeader(token);
    try (ChunkStore.Draft draft = store.new Draft(chunk)) {
      peers.read(
          chunk,
          0,
          block -> {
            repairLimit.acquire();
            draft.append(block);
          });
      draft.commit();
    } catch (IOException e) {
      throw failure(e);
    }
  }

  @Override
  public void delete(long token, List<ChunkId> ids) {
    try {
      for (ChunkId id : ids) {
        fence.use(token, disk -> disk.delete(id));
      }
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /** Throws if a master with a newer fencing token has called, and remembers this token. */
  private void rejectFormerLeader(long token) {
    fence.use(token, _ -> {});
  }

  /** Reads all replicas slowly, to find corruption even in those that no client reads. */
  private void scrub() {
    for (ChunkId id : healthyReplicas()) {
      try {
        for (int number = 0; store.read(id, number) != null; number++) {
          scrubLimit.acquire();
        }
      } catch (IOException e) {
        LOG.debug("{} was deleted, or is now reported as corrupt", id, e);
      }
    }
  }

  private Set<ChunkId> healthyReplicas() {
    try {
      return store.inventory().healthy();
    } catch (IOException e) {
      LOG.warn("the replicas cannot be listed: {}", e.toString());
      return Set.of();
    }
  }

  private static <T> T onDisk(DiskCall<T> call) {
    try {
      return call.call();
    } catch (IOException e) {
      throw failure(e);
    }
  }

  private static RpcException failure(IOException cause) {
    return new RpcException(StatusCode.DATA_LOSS, cause.toString());
  }

  @Override
  public void close() {
    scrubber.shutdownNow();
    server.close();
    peers.close();
    try {
      store.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
