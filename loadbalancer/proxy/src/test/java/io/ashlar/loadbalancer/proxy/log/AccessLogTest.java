package io.ashlar.loadbalancer.proxy.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.LogCapture;
import io.ashlar.loadbalancer.proxy.message.RequestHead;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.InstantSource;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

class AccessLogTest {
  /** A file that takes the first bytes of a line and fails, as long as the disk is full. */
  private static final class FullDisk extends OutputStream {
    final ByteArrayOutputStream file = new ByteArrayOutputStream();
    volatile boolean isFull = true;

    @Override
    public void write(int single) {
      file.write(single);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      if (isFull) {
        file.write(bytes, offset, 5);
        throw new IOException("No space left on device");
      }
      file.write(bytes, offset, length);
    }
  }

  private static AccessEntry entry(String target) {
    return new AccessEntry(
        "127.0.0.1",
        "HTTP/1.1",
        RequestHead.unparsed(("GET " + target).getBytes(UTF_8)),
        "id",
        "",
        "shop",
        "a",
        200,
        2,
        1_000,
        1,
        Cause.NONE,
        "");
  }

  @Test
  void continuesWhenTheDiskHasSpaceAgain() {
    LogCapture reports = LogCapture.of(AccessLog.class);
    FullDisk disk = new FullDisk();
    AccessLog log = new AccessLog(disk, InstantSource.system());
    try {
      log.add(entry("/lost"));
      Awaitility.await().until(() -> log.dropped() == 1);
      disk.isFull = false;
      log.add(entry("/kept"));
    } finally {
      log.close();
      reports.close();
    }

    assertThat(disk.file.toString(UTF_8).lines().toList())
        .hasSize(2)
        .last()
        .asString()
        .startsWith("{\"time\"")
        .contains("/kept");
    assertThat(reports.messages().get(0)).contains("cannot be written");
  }
}
