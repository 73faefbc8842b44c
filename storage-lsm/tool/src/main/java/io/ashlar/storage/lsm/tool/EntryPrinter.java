package io.ashlar.storage.lsm.tool;

import com.fasterxml.jackson.core.JsonGenerator;
import io.ashlar.storage.log.codec.CodecNote;
import io.ashlar.storage.log.codec.Meaning;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.util.HexFormat;

/** Prints names and entries, each as one line of JSON. */
final class EntryPrinter implements AutoCloseable {
  /** Asking for errors flushes the output, so it is done only after this many lines. */
  private static final int LINES_PER_CHECK = 256;

  private interface Fields {
    void write() throws IOException;
  }

  private final PrintWriter out;
  private final JsonGenerator json;
  private long lines;
  private boolean hasFailed;

  EntryPrinter(PrintWriter out) throws IOException {
    this.out = out;
    json = Text.JSON.createGenerator(out).setRootValueSeparator(null);
  }

  /** Returns whether a further line is wanted, because the output works and is below a limit. */
  boolean wantsMore(long limit) {
    return !hasFailed && lines < limit;
  }

  void printName(String name, CodecNote note) {
    printLine(
        name,
        () -> {
          json.writeStringField("keys", note.keys().format());
          json.writeStringField("values", note.values().format());
        });
  }

  void printEntry(String name, Notation keys, Meaning values, StoreReader.Entry entry) {
    // Read first, so that corruption leaves no partial line.
    OperandCollector.Inputs inputs = OperandCollector.split(entry.value().get());
    printLine(
        name,
        () -> {
          json.writeFieldName("key");
          TypedJson.write(keys.decode(entry.key()), json);
          if (inputs.value().isPresent()) {
            writeValue(values, inputs.value().get());
          }
          if (!inputs.operands().isEmpty()) {
            json.writeArrayFieldStart("operands");
            for (byte[] operand : inputs.operands()) {
              json.writeStartObject();
              writeValue(Meaning.UNKNOWN, operand); // Only the operator knows its encoding.
              json.writeEndObject();
            }
            json.writeEndArray();
          }
          if (entry.expiresAt().isPresent()) {
            json.writeStringField("expiresAt", entry.expiresAt().get().toString());
          }
        });
  }

  /** Bytes get a field of their own, because a stored JSON value could look like any mark. */
  private void writeValue(Meaning meaning, byte[] bytes) throws IOException {
    Notation notation =
        meaning.equals(Meaning.UNKNOWN) ? Notation.of(meaning) : Notation.of(meaning, bytes);
    Object value = notation.decode(bytes);
    if (value instanceof byte[]) {
      json.writeStringField("valueHex", HexFormat.of().formatHex(bytes));
      return;
    }
    json.writeFieldName("value");
    if (value instanceof String text && Text.isJsonLine(text)) {
      json.writeRawValue(text);
    } else {
      TypedJson.write(value, json);
    }
  }

  private void printLine(String name, Fields fields) {
    try {
      json.writeStartObject();
      json.writeStringField("name", name);
      fields.write();
      json.writeEndObject();
      json.writeRaw('\n');
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    if (++lines % LINES_PER_CHECK == 0) {
      hasFailed = out.checkError();
    }
  }

  @Override
  public void close() throws IOException {
    json.close();
  }
}
