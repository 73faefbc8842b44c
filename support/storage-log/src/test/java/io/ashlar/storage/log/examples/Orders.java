package io.ashlar.storage.log.examples;

// snippet: orders-program
import io.ashlar.storage.log.LogOptions;
import io.ashlar.storage.log.RecordConsumer;
import io.ashlar.storage.log.WriteAheadLog;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

class Orders {
  public static void main(String[] arguments) {
    Path folder = Path.of(arguments.length > 0 ? arguments[0] : "orders");
    RecordConsumer print =
        (bytes, offset, length) ->
            System.out.println(new String(bytes, offset, length, StandardCharsets.UTF_8));
    try (WriteAheadLog log = WriteAheadLog.open(folder, LogOptions.synced(), print)) {
      log.sync(log.append("one more order".getBytes(StandardCharsets.UTF_8)));
    }
  }
}
// end
