package io.ashlar.storage.lsm.tool;

import io.ashlar.storage.log.codec.CodecNote;
import io.ashlar.storage.log.codec.Meaning;
import java.io.PrintWriter;
import java.util.HexFormat;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;

/** Prints names and entries, each as one line of JSON. */
final class EntryPrinter implements AutoCloseable {
  /** Asking for errors flushes the output, so it is done only after this many lines. */
  private static final int LINES_PER_CHECK = 256;

  private final PrintWriter out;
  private final JsonGenerator json;
  private long lines;
  private boolean hasFailed;

  EntryPrinter(PrintWriter out) {
    this.out = out;
    json = Text.JSON.createGenerator(ObjectWriteContext.empty(), out);
  }

  /** Returns whether a further line is wanted, because the output works and is below a limit. */
  boolean wantsMore(long limit) {
    return !hasFailed && lines < limit;
  }

  void printName(String name, CodecNote note) {
    printLine(
        name,
        () -> {
          json.writeStringProperty("keys", note.keys().format());
          json.writeStringProperty("values", note.values().format());
        });
  }

  void printEntry(String name, Notation keys, Meaning values, StoreReader.Entry entry) {
    // Read first, so that corruption leaves no partial line.
    OperandCollector.Inputs inputs = OperandCollector.split(entry.value().get());
    printLine(
        name,
        () -> {
          json.writeName("key");
          TypedJson.write(keys.decode(entry.key()), json);
          if (inputs.value().isPresent()) {
            writeValue(values, inputs.value().get());
          }
          if (!inputs.operands().isEmpty()) {
            json.writeArrayPropertyStart("operands");
            for (byte[] operand : inputs.operands()) {
              json.writeStartObject();
              writeValue(Meaning.UNKNOWN, operand); // Only the operator knows its encoding.
              json.writeEndObject();
            }
            json.writeEndArray();
          }
          if (entry.expiresAt().isPresent()) {
            json.writeStringProperty("expiresAt", entry.expiresAt().get().toString());
          }
        });
  }

  /** Bytes get a field of their own, because a stored JSON value could look like any mark. */
  private void writeValue(Meaning meaning, byte[] bytes) {
    Notation notation =
        meaning.equals(Meaning.UNKNOWN) ? Notation.of(meaning) : Notation.of(meaning, bytes);
    Object value = notation.decode(bytes);
    if (value instanceof byte[]) {
      json.writeStringProperty("valueHex", HexFormat.of().formatHex(bytes));
      return;
    }
    json.writeName("value");
    if (value instanceof String text && Text.isJsonLine(text)) {
      json.writeRawValue(text);
    } else {
      TypedJson.write(value, json);
    }
  }

  private void printLine(String name, Runnable fields) {
    json.writeStartObject();
    json.writeStringProperty("name", name);
    fields.run();
    json.writeEndObject();
    json.writeRaw('\n');
    if (++lines % LINES_PER_CHECK == 0) {
      hasFailed = out.checkError();
    }
  }

  @Override
  public void close() {
    json.close();
  }
}
