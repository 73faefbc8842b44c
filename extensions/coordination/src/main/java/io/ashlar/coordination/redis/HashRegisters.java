package io.ashlar.coordination.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.coordination.engine.Registers;
import io.ashlar.coordination.engine.Versioned;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Registers for UTF-8 values, each a Redis hash with the fields {@code revision} and {@code value}.
 */
record HashRegisters(ScriptRunner scripts) implements Registers {
  private static final String GET = "return redis.call('hmget', KEYS[1], 'revision', 'value')";
  private static final String COMPARE_AND_SET =
      """
      if (redis.call('hget', KEYS[1], 'revision') or '0') ~= ARGV[1] then return {0} end
      redis.call('hset', KEYS[1], 'value', ARGV[2])
      return {redis.call('hincrby', KEYS[1], 'revision', 1)}
      """;

  @Override
  public @Nullable Versioned get(String key) {
    List<Object> fields = scripts.call(GET, key);
    return fields.get(0) instanceof String revision
        ? new Versioned(
            key, String.valueOf(fields.get(1)).getBytes(UTF_8), Long.parseLong(revision))
        : null;
  }

  @Override
  public boolean compareAndSet(String key, long revision, byte[] value) {
    return (Long)
            scripts
                .call(COMPARE_AND_SET, key, Long.toString(revision), new String(value, UTF_8))
                .get(0)
        != 0;
  }
}
