package io.ashlar.examples.microblog.image;

import io.ashlar.rpc.Idempotent;

/** The rpc service from which the edge cache gets its images. */
public interface Origin {
  /** {@return a JPEG file, or no bytes if no post shows this image} */
  @Idempotent
  byte[] fetch(String hash, ImageSize size);
}
