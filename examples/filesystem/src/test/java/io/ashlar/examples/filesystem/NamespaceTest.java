package io.ashlar.examples.filesystem;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.raft.SnapshotTask;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NamespaceTest {
  private final Namespace namespace = new Namespace();

  private long begin() {
    return ((Namespace.Upload) namespace.execute(1, new Namespace.Begin(7))).number();
  }

  private Namespace.Response create(String path) {
    long upload = begin();
    Chunk chunk = new Chunk(new ChunkId(1, upload, 0), 10, List.of("a:1", "b:1"));
    return namespace.execute(2, new Namespace.Commit(upload, path, List.of(chunk)));
  }

  @Test
  void abortedUploadCannotBeCommitted() {
    long upload = begin();
    namespace.execute(2, new Namespace.Abort(upload));

    assertThat(namespace.execute(3, new Namespace.Commit(upload, "/a", List.of())))
        .isEqualTo(new Namespace.Found(false));
    assertThat(namespace.read(new Namespace.Lookup("/a"))).isEqualTo(new Namespace.Found(false));
  }

  @Test
  void listingContinuesAfterItsLastPath() {
    IntStream.rangeClosed(1_001, 1_501).forEach(i -> create("/many/" + i));
    create("/other");

    Namespace.Page first = (Namespace.Page) namespace.read(new Namespace.ListFiles("/many/", ""));
    Namespace.Page second =
        (Namespace.Page) namespace.read(new Namespace.ListFiles("/many/", "/many/1500"));

    assertThat(first.files()).hasSize(Namespace.PAGE_SIZE);
    assertThat(second.files()).containsExactly(new Namespace.FileStatus("/many/1501", 10, 1, 2));
  }

  @Test
  void snapshotHasTheStateAtItsBeginning(@TempDir Path folder) throws IOException {
    create("/a");
    namespace.execute(3, new Namespace.Begin(2));
    namespace.execute(4, new Namespace.Alive(List.of("a:1")));
    Namespace.Image before = namespace.image();

    SnapshotTask task = namespace.snapshot(folder);
    create("/b");
    task.write();
    namespace.restore(folder);

    assertThat(namespace.image()).isEqualTo(before);
  }
}
