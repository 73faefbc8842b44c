package io.ashlar.contracts.threads;

import static io.ashlar.conventions.BlockingCall.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.cache.Cache;
import io.ashlar.cache.redis.CacheCodec;
import io.ashlar.cache.redis.RedisStore;
import io.ashlar.cache.redis.TieredCache;
import io.ashlar.conventions.BlockingCall;
import io.ashlar.conventions.BlockingCall.Waiting;
import io.ashlar.conventions.Subject;
import io.ashlar.coordination.CoordinationOptions;
import io.ashlar.coordination.Coordinator;
import io.ashlar.coordination.raft.RaftCoordinator;
import io.ashlar.kv.Bucket;
import io.ashlar.kv.ConditionalBucket;
import io.ashlar.kv.KvNode;
import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.messaging.Serializer;
import io.ashlar.messaging.task.TaskQueue;
import io.ashlar.network.Cluster;
import io.ashlar.network.peer.Peers;
import io.ashlar.raft.RaftClient;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.map.MapStateMachine;
import io.ashlar.raft.map.ReplicatedMap;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.concurrent.Waits;
import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.Rate;
import io.ashlar.resilience.redis.RedisLimiter;
import io.ashlar.resilience.retry.Retry;
import io.ashlar.resilience.timeout.TimeLimiter;
import io.ashlar.rpc.CloseableIterator;
import io.ashlar.rpc.PushStream;
import io.ashlar.rpc.RpcClient;
import io.ashlar.rpc.RpcServer;
import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.btree.Tree;
import io.ashlar.storage.log.StorageCodec;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.testkit.process.FreePorts;
import io.ashlar.testkit.redis.RedisServer;
import io.lettuce.core.RedisClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import javax.cache.Caching;
import javax.cache.configuration.MutableConfiguration;

/**
 * The blocking calls of the libraries and their adapters. Only timeouts differ from the defaults.
 */
enum Library {
  CACHE_LOAD((subject, _) -> {
    Cache<Integer, Integer> cache = Cache.builder().maximumSize(10).build();
    CompletableFuture<Integer> sharedLoad = new CompletableFuture<>();
    subject.call = key -> cache.get(subject.hangs() ? -1 : key % 100, same -> same);
    subject.onHang =
        () -> {
          var _ = cache.async().get(-1, _ -> sharedLoad);
        };
    subject.onRecovery = () -> sharedLoad.complete(0);
  }),
  CACHE_REFRESH((subject, _) -> {
    AtomicLong clock = new AtomicLong();
    Map<Integer, CountDownLatch> refreshed = new ConcurrentHashMap<>();
    Cache<Integer, Integer> cache =
        Cache.builder()
            .maximumSize(100_000)
            .ticker(clock::get)
            .refreshAfterWrite(Duration.ofSeconds(1))
            .build(key -> {
              refreshed.get(subject.respond(key)).countDown();
              return key;
            });
    subject.call =
        key -> {
          CountDownLatch done = new CountDownLatch(1);
          refreshed.put(key, done);
          cache.put(key, key);
          clock.addAndGet(Duration.ofMinutes(1).toNanos());
          cache.get(key);
          assertThat(Waits.await(done, Duration.ofMinutes(2), "refresh")).isTrue();
        };
  }),
  CACHE_COMPUTE((subject, _) -> {
    Cache<Integer, Integer> cache = Cache.builder().maximumSize(10).build();
    subject.call = key -> cache.asMap().merge(0, key, Integer::sum);
    subject.onHang =
        () ->
            subject.block(task ->
                Thread.startVirtualThread(() ->
                    cache
                        .asMap()
                        .compute(
                            0,
                            (_, old) -> {
                              task.run();
                              return old;
                            })));
  }),
  JCACHE((subject, _) -> {
    javax.cache.Cache<Integer, Integer> cache =
        subject.own(
            Caching.getCachingProvider()
                .getCacheManager()
                .createCache(
                    UUID.randomUUID().toString(), new MutableConfiguration<Integer, Integer>()));
    subject.call = key -> cache.put(0, key);
    subject.onHang =
        () ->
            subject.block(task ->
                Thread.startVirtualThread(() ->
                    cache.invoke(
                        0,
                        (_, _) -> {
                          task.run();
                          return true;
                        })));
  }),
  LOAD_BALANCER((subject, _) -> {
    LoadBalancer balancer =
        subject.own(
            LoadBalancer.builder()
                .source(EndpointSource.fixed(Endpoint.of("ada", "127.0.0.1", 1)))
                .build());
    subject.call = key -> balancer.call(_ -> key);
  }),
  TIME_LIMITER((subject, _) -> {
    TimeLimiter limiter = TimeLimiter.of(PATIENCE);
    subject.call = key -> limiter.call(() -> subject.respond(key));
  }),
  BULKHEAD((subject, _) -> {
    Bulkhead bulkhead = Bulkhead.builder(1).maxWait(PATIENCE).queue(10_000).build();
    subject.call = key -> bulkhead.call(() -> key);
    subject.onHang = bulkhead::acquire;
    subject.onRecovery = bulkhead::release;
  }),
  RETRY((subject, _) -> {
    Retry retry =
        Retry.builder()
            .backoff((_, _, _) -> subject.hangs() ? PATIENCE.toNanos() : 1_000)
            .withoutBudget()
            .retryIfResult(_ -> true)
            .build();
    subject.call = key -> retry.call(() -> key);
  }),
  RPC_CALL((subject, _) -> subject.call = connect(subject)::echo),
  RPC_STREAM_FROM_THE_SERVER((subject, _) -> {
    Numbers numbers = connect(subject);
    subject.call =
        key ->
            limitingStreams(() -> {
              try (CloseableIterator<Integer> stream = numbers.download(key)) {
                stream.next();
              }
            });
  }),
  RPC_STREAM_FROM_THE_CLIENT((subject, _) -> {
    Numbers numbers = connect(subject);
    subject.call = key -> limitingStreams(() -> numbers.upload(streamOf(key)));
  }),
  RAFT_MAP((subject, _) -> {
    ReplicatedMap map = replicatedMap(subject);
    subject.call = key -> map.put("key " + key, new byte[1]);
  }),
  RAFT_CLIENT((subject, _) -> {
    String members = "ada=127.0.0.1:" + FreePorts.next();
    subject.own(
        RaftNode.builder(peers(subject, members))
            .inMemory()
            .stateMachine(new MapStateMachine())
            .timeout(PATIENCE)
            .serveClients()
            .build());
    RaftClient client =
        subject.own(RaftClient.builder(Cluster.ofClient(members)).timeout(PATIENCE).build());
    ReplicatedMap map = subject.own(ReplicatedMap.of(client));
    subject.call = key -> map.put("key " + key, new byte[1]);
  }),
  DISTRIBUTED_LOCK((subject, _) -> {
    CoordinationOptions options =
        CoordinationOptions.ofDefaults().withTimeToLive(Duration.ofHours(1)).withTimeout(PATIENCE);
    Coordinator coordinator = subject.own(RaftCoordinator.of(replicatedMap(subject), options));
    subject.call = key -> coordinator.lock("lock " + key % 50).acquire().close();
  }),
  KV_PUT((subject, _) -> {
    Bucket<Integer, Integer> bucket = kv(subject).bucket("numbers", Integer.class, Integer.class);
    subject.call = key -> bucket.put(key, key);
  }),
  KV_READS((subject, _) -> {
    Bucket<Integer, Integer> bucket = kv(subject).bucket("numbers", Integer.class, Integer.class);
    bucket.put(1, 1);
    subject.call =
        key -> {
          bucket.get(key);
          bucket.getAll(List.of(1, key));
          if (key % 1_000 == 1) {
            bucket.scan("");
          }
        };
  }),
  KV_UPDATE((subject, _) -> {
    ConditionalBucket<Integer, Integer> bucket =
        kv(subject).conditionalBucket("numbers", Integer.class, Integer.class);
    subject.call = key -> bucket.update(key, _ -> key);
  }),
  LSM_STORE((subject, directory) -> {
    LsmStore store = subject.own(LsmStore.open(directory));
    subject.call = key -> store.put(bytesOf(key), bytesOf(key));
  }),
  BTREE_STORE((subject, directory) -> {
    Tree<Long, Long> tree =
        subject
            .own(BTreeStore.open(directory))
            .tree("numbers", StorageCodec.longs(), StorageCodec.longs());
    subject.call = key -> tree.put((long) key, 1L);
  }),
  REDIS_TIERED_CACHE((subject, _) -> {
    RedisStore store =
        subject.own(
            RedisStore.builder(redis(subject).uri())
                .prefix("numbers:")
                .timeout(PATIENCE)
                .connect());
    TieredCache<Integer, Integer> cache =
        subject.own(TieredCache.of(Cache.builder().maximumSize(10), store, new Decimals()));
    subject.call =
        key -> {
          cache.get(-key);
          cache.put(key, key);
        };
  }),
  REDIS_LIMITER((subject, _) -> {
    RedisClient redis = subject.own(RedisClient.create(redis(subject).uri()));
    RedisLimiter limiter =
        RedisLimiter.builder(
                redis.connect().async(),
                "logins",
                Limit.slidingLog(Rate.of(3, Duration.ofHours(1))))
            .maxWait(PATIENCE)
            .rejectWhileUnavailable()
            .build();
    subject.call = key -> assertThat(limiter.tryAcquire("user " + key)).isTrue();
  }),
  REDIS_TASK_QUEUE((subject, _) -> {
    RedisClient redis = subject.own(RedisClient.create(redis(subject).uri()));
    TaskQueue<String> queue =
        subject.own(
            TaskQueue.builder(redis, "tasks", String.class)
                .serializer(Serializer.of(task -> task.toString().getBytes(UTF_8), (_, _) -> ""))
                .buildWithoutWorkers());
    subject.call = key -> queue.submit("task " + key);
  });

  /** The service of the rpc subjects. */
  interface Numbers {
    int echo(int number);

    CloseableIterator<Integer> download(int number);

    int upload(CloseableIterator<Integer> numbers);
  }

  /** A server rejects streams beyond its {@code maxStreams}, as a guard would. */
  private static final Semaphore STREAMS = new Semaphore(400);

  @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
  private final BlockingCall.SetUp setUp;

  Library(BlockingCall.SetUp setUp) {
    this.setUp = setUp;
  }

  BlockingCall blockingCall() {
    BlockingCall call = BlockingCall.of(name(), setUp);
    return switch (this) {
      // The stores wait only for the disk, and the balancer never waits.
      case LSM_STORE, BTREE_STORE, LOAD_BALANCER ->
          call.withWaiting(Waiting.NOWHERE).withSmallBurst();
      case REDIS_TASK_QUEUE -> call.withSmallBurst();
      default -> call;
    };
  }

  boolean needsRedis() {
    return name().startsWith("REDIS");
  }

  private static byte[] bytesOf(int number) {
    return Integer.toString(number).getBytes(UTF_8);
  }

  private static void limitingStreams(Runnable call) {
    STREAMS.acquireUninterruptibly();
    try {
      call.run();
    } finally {
      STREAMS.release();
    }
  }

  private static CloseableIterator<Integer> streamOf(int number) {
    PushStream<Integer> stream = PushStream.withCapacity(1);
    stream.push(number);
    stream.complete();
    return stream;
  }

  private static Numbers connect(Subject subject) {
    Numbers service =
        new Numbers() {
          @Override
          public int echo(int number) {
            return subject.respond(number);
          }

          @Override
          public CloseableIterator<Integer> download(int number) {
            return streamOf(subject.respond(number));
          }

          @Override
          public int upload(CloseableIterator<Integer> numbers) {
            return subject.respond(numbers.next());
          }
        };
    RpcServer server = subject.own(RpcServer.builder().service(Numbers.class, service).build());
    return subject
        .own(RpcClient.builder().address("127.0.0.1", server.port()).timeout(PATIENCE).build())
        .service(Numbers.class);
  }

  /** Returns a cluster of one member, whose event loop stops when the subject hangs. */
  private static Peers peers(Subject subject) {
    return peers(subject, "ada=127.0.0.1:" + FreePorts.next());
  }

  private static Peers peers(Subject subject, String members) {
    Peers peers = subject.own(Peers.open(Cluster.of("ada", members)));
    subject.onHang = () -> subject.block(peers.executor());
    return peers;
  }

  private static ReplicatedMap replicatedMap(Subject subject) {
    RaftNode node =
        subject.own(
            RaftNode.builder(peers(subject))
                .inMemory()
                .stateMachine(new MapStateMachine())
                .timeout(PATIENCE)
                .build());
    return subject.own(ReplicatedMap.of(node.client()));
  }

  private static KvNode kv(Subject subject) {
    return subject.own(KvNode.builder(peers(subject)).timeout(PATIENCE).build());
  }

  private static RedisServer redis(Subject subject) {
    RedisServer redis = subject.own(RedisServer.startOrSkip());
    subject.onHang = redis::suspend;
    subject.onRecovery = redis::resume;
    return redis;
  }

  private static final class Decimals implements CacheCodec<Integer, Integer> {
    @Override
    public byte[] encodeKey(Integer key) {
      return bytesOf(key);
    }

    @Override
    public Integer decodeKey(byte[] bytes) {
      return Integer.valueOf(new String(bytes, UTF_8));
    }

    @Override
    public byte[] encodeValue(Integer value) {
      return bytesOf(value);
    }

    @Override
    public Integer decodeValue(byte[] bytes) {
      return decodeKey(bytes);
    }
  }
}
