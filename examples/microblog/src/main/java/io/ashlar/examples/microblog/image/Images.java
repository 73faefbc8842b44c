package io.ashlar.examples.microblog.image;

import static java.util.Objects.requireNonNullElse;

import io.ashlar.examples.launcher.Console;
import io.ashlar.examples.microblog.platform.Hashes;
import io.ashlar.examples.microblog.platform.RequestException;
import io.ashlar.examples.microblog.platform.Startup;
import io.ashlar.examples.microblog.platform.Timeouts;
import io.ashlar.kv.Bucket;
import io.ashlar.kv.BucketOptions;
import io.ashlar.kv.BucketStorage;
import io.ashlar.kv.ConditionalBucket;
import io.ashlar.kv.KvStore;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.rpc.RpcException;
import io.ashlar.rpc.StatusCode;
import java.awt.image.BufferedImage;
import java.io.IOException;
import java.io.InputStream;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The images, by the SHA-256 of the uploaded file. Equal uploads are stored once, and the content
 * of an address never changes. Thread-safe.
 */
public final class Images implements Origin {
  /** The limit for an uploaded file, which must fit into one value of the store. */
  public static final int MAX_BYTES = 8_000_000;

  /** An uploaded file, which is never served. */
  @SuppressWarnings("ArrayRecordComponent")
  record Original(byte[] file, Instant uploaded) {}

  /** Finds out whether any post still refers to an image. */
  @FunctionalInterface
  public interface References {
    /** Returns whether a post shows an image. Its latest uploader is only a hint. */
    boolean shows(String hash, @Nullable String uploader) throws SQLException;
  }

  private final ConditionalBucket<String, Original> originals;
  private final Bucket<String, byte[]> sizes;
  private final Bucket<String, String> uploaders;
  private final References references;

  /** Decodes one picture at a time, because a decoded picture can take 100 MB. */
  private final Bulkhead decoding;

  /** Opens the images of a store. */
  public Images(KvStore store, References references, Timeouts timeouts) {
    this.references = references;
    BucketOptions synced = BucketOptions.ofDefaults().withStorage(BucketStorage.SYNC);
    originals =
        Startup.await(
            "the store",
            () -> store.conditionalBucket("originals", String.class, Original.class, synced));
    sizes = Startup.await("the store", () -> store.bucket("sizes", String.class, byte[].class));
    uploaders =
        Startup.await("the store", () -> store.bucket("uploaders", String.class, String.class));
    decoding = Bulkhead.builder(1).name("images").queue(8).maxWait(timeouts.lease()).build();
  }

  /** {@return the error for a file above the limit} */
  public static RequestException tooLarge() {
    return new RequestException(
        413, "The image is too large. The limit is " + MAX_BYTES / 1_000_000 + " MB.");
  }

  /** Checks and stores an upload, and returns its hash. */
  public String store(String uploader, InputStream upload) throws IOException {
    return decoding.call(() -> {
      byte[] file = upload.readNBytes(MAX_BYTES + 1);
      if (file.length > MAX_BYTES) {
        throw tooLarge();
      }
      Pictures.decode(file);
      String hash = Hashes.of(file);
      originals.put(hash, new Original(file, Instant.now()));
      uploaders.put(hash, uploader);
      return hash;
    });
  }

  /** {@return whether the store has the uploaded file, and its content still matches the hash} */
  public boolean isIntact(String hash) {
    Original original = originals.get(hash);
    return original != null && Hashes.of(original.file).equals(hash);
  }

  /** Stores the three sizes of an image, unless it has been collected. Idempotent. */
  public void resize(String hash) throws IOException {
    decoding.run(() -> {
      Original original =
          sizes.get(key(hash, ImageSize.LARGE)) == null ? originals.get(hash) : null;
      if (original != null) {
        BufferedImage picture = Pictures.decode(original.file());
        for (ImageSize size : ImageSize.values()) {
          sizes.put(key(hash, size), Pictures.encode(picture, size));
        }
      }
    });
  }

  @Override
  public byte[] fetch(String hash, ImageSize size) {
    try {
      if (!references.shows(hash, uploaders.get(hash))) {
        return new byte[0];
      }
      byte[] file = sizes.get(key(hash, size));
      if (file == null) { // The request has arrived before the upload event was handled.
        resize(hash);
        file = sizes.get(key(hash, size));
      }
      return requireNonNullElse(file, new byte[0]);
    } catch (SQLException | IOException e) {
      throw new RpcException(StatusCode.FAILED_PRECONDITION, Console.explain(e));
    }
  }

  /**
   * Deletes the images that were uploaded before a time, and that no post shows. A concurrent
   * upload of the same file survives, because it changes the upload time, which makes the
   * conditional delete fail.
   */
  public void collect(Instant uploadedBefore) throws SQLException {
    for (Map.Entry<String, Original> entry : originals.entries()) {
      String hash = entry.getKey();
      if (entry.getValue().uploaded.isBefore(uploadedBefore) && !references.shows(hash, null)) {
        // Delete the largest size first: resize() assumes that all three exist if that one does.
        Stream.of(ImageSize.LARGE, ImageSize.MEDIUM, ImageSize.SMALL)
            .forEach(size -> sizes.delete(key(hash, size)));
        uploaders.delete(hash);
        originals.compareAndDelete(hash, entry.getValue());
      }
    }
  }

  private static String key(String hash, ImageSize size) {
    return hash + "/" + size;
  }
}
