package io.ashlar.storage.lsm.compression;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.lsm.spi.CompressionCodec;
import java.io.File;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CodecsTest {
  private static final List<CompressionCodec> ALL =
      List.of(Codecs.none(), Codecs.lz4(), Codecs.zstd(3));

  @Test
  void codecsRoundTrip() {
    byte[] source = "to be or not to be or not to be or not to be".getBytes(UTF_8);
    for (CompressionCodec codec : ALL) {
      byte[] packed = new byte[2 + codec.maxCompressedLength(source.length)];
      int length = codec.compress(source, 0, source.length, packed, 2);
      byte[] unpacked = new byte[source.length];

      codec.decompress(packed, 2, length, unpacked, 0, unpacked.length);

      assertThat(unpacked).as(codec.toString()).isEqualTo(source);
      assertThatExceptionOfType(CorruptionException.class)
          .as("%s, one byte too few", codec)
          .isThrownBy(
              () -> codec.decompress(packed, 2, length, new byte[99], 0, unpacked.length - 1));
      assertThatExceptionOfType(CorruptionException.class)
          .as("%s, one byte too many", codec)
          .isThrownBy(
              () -> codec.decompress(packed, 2, length, new byte[99], 0, unpacked.length + 1));
    }
  }

  @Test
  void findsCodecsById() {
    for (CompressionCodec codec : ALL) {
      assertThat(Codecs.of(codec.id(), Codecs.none())).hasSameClassAs(codec);
    }
    assertThat(ALL).extracting(CompressionCodec::id).containsExactly(0, 1, 2);
    assertThat(ALL).hasToString("[none, lz4, zstd-3]");
  }

  @Test
  void rejectsInvalidZstdLevels() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Codecs.zstd(23))
        .withMessage("level=23, must be 1 to 22");
    assertThatIllegalArgumentException().isThrownBy(() -> Codecs.zstd(0));
  }

  /** Zstandard is optional: a user who lacks it shall read what to add. */
  @Test
  void nameTheLibraryThatIsMissing() throws Exception {
    List<URL> others = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
      if (!entry.contains("zstd-jni")) {
        others.add(Path.of(entry).toUri().toURL());
      }
    }
    try (URLClassLoader without =
        new URLClassLoader(others.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      Method zstd = without.loadClass(Codecs.class.getName()).getMethod("zstd", int.class);

      assertThatThrownBy(() -> zstd.invoke(null, 3))
          .cause()
          .hasMessage("Zstandard needs com.github.luben:zstd-jni, which cannot be loaded");
    }
  }
}
