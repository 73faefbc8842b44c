package io.ashlar.cache.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.redis.RedisServer;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.TrackingArgs;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.protocol.ProtocolVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that {@link SimulatedRedis} and a real Redis server implement client tracking in the same
 * way.
 */
@Tag("long")
class TrackingContractTest {

  /** A connection with tracking on. */
  interface Client {
    void get(String key);

    void set(String key, String value);

    void delete(String key);

    void flushAll();

    /** What it has been told since it was last asked; a null means all keys. */
    List<String> heard();

    void disconnect();
  }

  abstract static class Contract {
    abstract Client connect(boolean noloop);

    @Test
    void notifiesOnlyOfTheNextChange() {
      Client reader = connect(true);
      Client writer = connect(true);

      reader.get("a");
      writer.set("a", "1");
      writer.set("a", "2");

      assertThat(reader.heard()).containsExactly("a");
      writer.set("a", "3");
      assertThat(reader.heard()).isEmpty();
    }

    @Test
    void tracksAnAbsentKey() {
      Client reader = connect(true);
      Client writer = connect(true);

      reader.get("b");
      writer.delete("b");
      assertThat(reader.heard()).isEmpty();
      writer.set("b", "1");

      assertThat(reader.heard()).containsExactly("b");
    }

    /** The pitfall: a copy of one's own write is watched over by nothing. */
    @Test
    void stopsTrackingSilentlyWhenTheReaderWrites() {
      Client reader = connect(true);
      Client writer = connect(true);

      reader.get("c");
      reader.set("c", "1");
      assertThat(reader.heard()).isEmpty();
      writer.set("c", "2");

      assertThat(reader.heard()).isEmpty();
    }

    @Test
    void notifiesTheWriterTooWithoutNoloop() {
      Client reader = connect(false);

      reader.get("d");
      reader.set("d", "1");

      assertThat(reader.heard()).containsExactly("d");
    }

    @Test
    void notifiesAllReaders() {
      Client one = connect(true);
      Client two = connect(true);

      one.get("e");
      two.get("e");
      one.set("e", "1");
      two.delete("e");

      assertThat(one.heard()).isEmpty();
      assertThat(two.heard()).containsExactly("e");
    }

    @Test
    void notifiesAllClientsOfAFlush() {
      Client reader = connect(true);
      Client writer = connect(true);

      writer.flushAll();

      assertThat(reader.heard()).isEqualTo(Collections.singletonList(null));
      assertThat(writer.heard()).isEqualTo(Collections.singletonList(null));
    }

    @Test
    void trackingEndsWhenTheConnectionIsLost() {
      Client reader = connect(true);
      Client writer = connect(true);

      reader.get("f");
      reader.disconnect();
      Client again = connect(true);
      writer.set("f", "1");

      assertThat(again.heard()).isEmpty();
    }
  }

  @Nested
  class Simulated extends Contract {
    private final SimulatedRedis redis = new SimulatedRedis();

    @Override
    Client connect(boolean noloop) {
      List<String> told = new ArrayList<>();
      SimulatedRedis.Client client = redis.connect(noloop, told::add);
      return new Client() {
        @Override
        public void get(String key) {
          client.get(key);
        }

        @Override
        public void set(String key, String value) {
          client.set(key, value);
        }

        @Override
        public void delete(String key) {
          client.delete(key);
        }

        @Override
        public void flushAll() {
          client.flushAll();
        }

        @Override
        public List<String> heard() {
          client.arriving.forEach(Runnable::run);
          client.arriving.clear();
          return drain(told);
        }

        @Override
        public void disconnect() {
          client.disconnect();
        }
      };
    }
  }

  @Nested
  class Real extends Contract {
    private static RedisServer server;
    private static RedisClient lettuce;

    @BeforeAll
    static void start() {
      server = RedisServer.startOrSkip();
      lettuce = RedisClient.create(server.uri());
      lettuce.setOptions(ClientOptions.builder().protocolVersion(ProtocolVersion.RESP3).build());
    }

    @AfterAll
    static void stop() {
      if (lettuce != null) {
        lettuce.shutdown(Duration.ZERO, RedisServer.TIME_LIMIT);
        server.close();
      }
    }

    @Override
    Client connect(boolean noloop) {
      StatefulRedisConnection<String, String> connection = lettuce.connect();
      List<String> told = Collections.synchronizedList(new ArrayList<>());
      connection.addListener(message -> {
        if (message.getType().equals("invalidate")) {
          Object keys = message.getContent(StringCodec.UTF8::decodeKey).get(1);
          if (keys == null) {
            told.add(null);
          } else {
            ((List<?>) keys).forEach(key -> told.add((String) key));
          }
        }
      });
      TrackingArgs tracking = TrackingArgs.Builder.enabled();
      connection.sync().clientTracking(noloop ? tracking.noloop() : tracking);
      return new Client() {
        @Override
        public void get(String key) {
          connection.sync().get(key);
        }

        @Override
        public void set(String key, String value) {
          connection.sync().set(key, value);
        }

        @Override
        public void delete(String key) {
          connection.sync().del(key);
        }

        @Override
        public void flushAll() {
          connection.sync().flushall();
        }

        @Override
        public List<String> heard() {
          connection.sync().ping(); // its response comes after all that was said before
          return drain(told);
        }

        @Override
        public void disconnect() {
          connection.close();
        }
      };
    }
  }

  private static List<String> drain(List<String> told) {
    List<String> all = new ArrayList<>(told);
    told.clear();
    return all;
  }
}
