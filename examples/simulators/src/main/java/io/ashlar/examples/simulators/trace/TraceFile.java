package io.ashlar.examples.simulators.trace;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.zip.GZIPInputStream;
import org.tukaani.xz.XZInputStream;

/**
 * A trace in a file. A file that ends in {@code .gz} or {@code .xz} is decompressed while it is
 * read.
 *
 * @param path the file
 * @param format its format; empty to detect it from the first bytes (see {@link FormatDetection})
 */
record TraceFile(Path path, Optional<TraceFormat> format) implements Trace {
  @Override
  public String label() {
    return String.valueOf(path.getFileName()).replaceFirst("\\.(gz|xz)$", "");
  }

  @Override
  public void forEach(LongConsumer request) {
    try (InputStream in = open()) {
      formatOf(in).reader().read(path.toString(), in, request);
    } catch (IOException e) {
      throw new UncheckedIOException(path + ": " + reason(e), e);
    }
  }

  @Override
  public Optional<TraceFormat> detectedFormat() {
    try (InputStream in = open()) {
      return format.isPresent() ? Optional.empty() : Optional.of(detect(in));
    } catch (IOException e) {
      throw new UncheckedIOException(path + ": " + reason(e), e);
    }
  }

  @Override
  public long headerLines() {
    try (InputStream in = open()) {
      return formatOf(in).reader().headerLines(path.toString(), in);
    } catch (IOException e) {
      throw new UncheckedIOException(path + ": " + reason(e), e);
    }
  }

  private TraceFormat formatOf(InputStream in) throws IOException {
    return format.isPresent() ? format.get() : detect(in);
  }

  /** Opens the content after its byte order mark, if it has one. */
  private InputStream open() throws IOException {
    if (Files.exists(path) && !Files.isRegularFile(path)) {
      throw new IOException("not a regular file; a trace is read more than once");
    }
    InputStream in = new BufferedInputStream(unpacked(), FormatDetection.HEAD_BYTES);
    try {
      in.mark(4);
      String magic = HexFormat.of().formatHex(in.readNBytes(4));
      in.reset();
      // The magic numbers of zstd, gzip and xz.
      if (magic.matches("28b52ffd|1f8b08..|fd377a58")) {
        throw new IOException("compressed: decompress it first, unless it can be named .gz or .xz");
      }
      in.skipNBytes(magic.startsWith("efbbbf") ? 3 : 0);
      return in;
    } catch (IOException e) {
      in.close();
      throw e;
    }
  }

  /**
   * Returns the exception's message, or a description if the message would only repeat the path.
   */
  static String reason(IOException e) {
    if (e instanceof NoSuchFileException) {
      return "no such file";
    }
    return e instanceof AccessDeniedException ? "may not be read" : String.valueOf(e.getMessage());
  }

  private InputStream unpacked() throws IOException {
    InputStream file = Files.newInputStream(path);
    try {
      String name = path.toString();
      if (name.endsWith(".gz")) {
        return new GZIPInputStream(file, 1 << 16);
      }
      if (name.endsWith(".xz")) {
        return Xz.unpack(new BufferedInputStream(file));
      }
      return file;
    } catch (IOException e) {
      file.close();
      throw e;
    }
  }

  private TraceFormat detect(InputStream in) throws IOException {
    in.mark(FormatDetection.HEAD_BYTES);
    byte[] head = in.readNBytes(FormatDetection.HEAD_BYTES);
    in.reset();
    return FormatDetection.detect(label(), head, head.length)
        .orElseThrow(() ->
            new MalformedTraceException(
                path.toString(),
                0,
                head.length + " bytes of no certain format",
                "a known format: name it with --format"));
  }

  /** A separate class, because the xz library is optional and must be loaded only when needed. */
  private static final class Xz {
    /** Limits the decoder's memory to 256 MiB. Only a malicious header would request more. */
    private static final int MEMORY_LIMIT_KIB = 256 << 10;

    static InputStream unpack(InputStream packed) throws IOException {
      try {
        return new XZInputStream(packed, MEMORY_LIMIT_KIB);
      } catch (NoClassDefFoundError e) {
        throw new IOException("packed by xz, which needs org.tukaani:xz on the class path", e);
      }
    }
  }
}
