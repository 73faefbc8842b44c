package io.ashlar.rpc.server;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.codec.Decoder;
import io.ashlar.network.codec.Format;
import java.lang.ref.SoftReference;
import org.jspecify.annotations.Nullable;

/**
 * Reads the types of another version. Any client can send a description, and the decoder for it is
 * many times larger. So the decoder is built only for a call that has been admitted, and the
 * garbage collector may reclaim it. Thread-safe.
 *
 * @param <T> the type of the values
 */
final class LazyDecoder<T> implements Decoder<T> {
  private final Format<T> format;
  private final byte[] description;

  @GuardedBy("this")
  private @Nullable SoftReference<Decoder<T>> cached;

  LazyDecoder(Format<T> format, byte[] description) {
    this.format = format;
    this.description = description;
  }

  @Override
  public @Nullable T read(ByteInput in) {
    return resolve().read(in);
  }

  private synchronized Decoder<T> resolve() {
    Decoder<T> decoder = cached == null ? null : cached.get();
    if (decoder == null) {
      decoder = format.decoderOf(description);
      cached = new SoftReference<>(decoder);
    }
    return decoder;
  }
}
