package io.ashlar.capacity.planner.text;

import io.ashlar.capacity.planner.InputFileException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.HexFormat;

/** Reads text files, and explains why a file cannot be used. */
public final class TextFile {
  private TextFile() {}

  private static final int MAX_CHARACTERS = 1 << 22;

  /**
   * Reads a whole file of at most four million characters.
   *
   * @throws InputFileException if it is longer or has another encoding than {@link #open} accepts
   * @throws IOException if it cannot be read
   */
  public static String read(Path file) throws IOException {
    StringBuilder text = new StringBuilder();
    try (Reader reader = open(file)) {
      char[] buffer = new char[8_192];
      for (int count = reader.read(buffer); count >= 0; count = reader.read(buffer)) {
        if (text.append(buffer, 0, count).length() > MAX_CHARACTERS) {
          throw new InputFileException(
              file.toString(), 0, "the file has more than " + MAX_CHARACTERS + " characters");
        }
      }
    } catch (CharacterCodingException e) {
      throw notUtf8(file);
    }
    return text.toString();
  }

  /**
   * Opens a file in UTF-8, or in UTF-16 with a byte order mark, as PowerShell writes it. The reader
   * throws a {@link CharacterCodingException} for other encodings; see {@link #notUtf8}.
   */
  public static BufferedReader open(Path file) throws IOException {
    if (Files.isDirectory(file)) {
      throw new FileSystemException(file.toString(), null, "it is a folder");
    }
    PushbackInputStream in = new PushbackInputStream(Files.newInputStream(file), 3);
    try {
      byte[] head = in.readNBytes(3);
      String byteOrderMark = HexFormat.of().formatHex(head);
      // Skip the byte order mark of UTF-8. The UTF-16 decoder reads its own mark (FFFE or FEFF).
      if (!byteOrderMark.equals("efbbbf")) {
        in.unread(head);
      }
      boolean isUtf16 = byteOrderMark.startsWith("fffe") || byteOrderMark.startsWith("feff");
      Charset charset = isUtf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
      return new BufferedReader(new InputStreamReader(in, charset.newDecoder()));
    } catch (IOException e) {
      in.close();
      throw e;
    }
  }

  /** {@return an exception that names the first line that is not valid UTF-8} */
  public static InputFileException notUtf8(Path file) throws IOException {
    int line = 1;
    try (Reader lenient =
        new BufferedReader(
            new InputStreamReader(Files.newInputStream(file), StandardCharsets.UTF_8))) {
      for (int c = lenient.read(); c >= 0 && c != '\uFFFD'; c = lenient.read()) {
        line += c == '\n' ? 1 : 0;
      }
    }
    return new InputFileException(
        file.toString(), line, "the text is not in UTF-8; save the file in this encoding");
  }

  /** Returns the reason of a failure. The JDK's messages often hold no more than a name. */
  public static String reason(IOException failure) {
    if (failure instanceof AccessDeniedException) {
      return "permission denied";
    }
    if (failure instanceof FileAlreadyExistsException) {
      return "it already exists";
    }
    if (failure instanceof NotDirectoryException file) {
      return file.getFile() + " is not a folder";
    }
    if (failure instanceof NoSuchFileException missing) {
      return "there is no " + missing.getFile();
    }
    String reason =
        failure instanceof FileSystemException named ? named.getReason() : failure.getMessage();
    return reason == null ? failure.toString() : reason;
  }
}
