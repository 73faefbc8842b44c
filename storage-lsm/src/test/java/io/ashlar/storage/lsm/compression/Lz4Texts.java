package io.ashlar.storage.lsm.compression;

import io.ashlar.testkit.random.SeededRandom;

/** Bytes that show every side of LZ4. */
final class Lz4Texts {
  private Lz4Texts() {}

  /** Runs, repetitions at every short distance, and noise, in pieces of any length. */
  static byte[] next(SeededRandom random) {
    byte[] text = new byte[1 + random.nextInt(random.nextInt(10) == 0 ? 70_000 : 600)];
    int at = 0;
    while (at < text.length) {
      int length = Math.min(text.length - at, 1 + random.nextInt(1 << random.nextInt(10)));
      int distance = 1 + random.nextInt(1 << random.nextInt(10));
      for (int end = at + length; at < end; at++) {
        text[at] = distance <= at ? text[at - distance] : (byte) random.nextInt(256);
      }
      int noise = Math.min(text.length - at, random.nextInt(1 << random.nextInt(6)));
      for (int end = at + noise; at < end; at++) {
        text[at] = (byte) random.nextInt(256);
      }
    }
    return text;
  }
}
