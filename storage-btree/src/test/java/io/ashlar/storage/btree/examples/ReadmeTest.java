package io.ashlar.storage.btree.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.MarkdownSnippets;
import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.btree.Snapshot;
import io.ashlar.storage.btree.map.BPlusTreeMap;
import io.ashlar.storage.btree.picture.TreeFilm;
import io.ashlar.storage.btree.picture.TreeShape;
import io.ashlar.testkit.files.CrashFileSystem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("jdk")
class ReadmeTest {
  @Test
  void guideShowsTheMeasuredIsolationTable() {
    assertThat(MarkdownSnippets.moduleDirectory().resolve("docs/guide.md"))
        .content(UTF_8)
        .contains(IsolationExampleTest.TABLE);
  }

  @Test
  void pictureOfTheMapIsUpToDate() throws IOException {
    BPlusTreeMap<Integer, String> map =
        BPlusTreeMap.builder().order(3).leafCapacity(2).splitInTheMiddle().build();
    for (int key = 1; key <= 15; key += 2) {
      map.put(key, "");
    }

    assertPicture("order-3", map.shape());
  }

  @Test
  void filmOfTheMapIsUpToDate() throws IOException {
    BPlusTreeMap<Integer, String> map =
        BPlusTreeMap.builder().order(3).leafCapacity(2).splitInTheMiddle().build();
    TreeFilm film = new TreeFilm(map::shape);
    map.onStep(film);
    List.of(10, 20).forEach(key -> map.put(key, ""));
    for (int key : List.of(30, 40, 50, 60, 15)) {
      film.take("Next, " + key + " is added.");
      map.put(key, "");
    }
    for (int key : List.of(20, 10, 60, 50, 40)) {
      film.take("Next, " + key + " is removed.");
      map.remove(key);
    }
    film.take("The end.");

    assertThat(film.toHtml()).contains("SPLIT", "ROOT_GROW", "BORROW", "MERGE", "ROOT_SHRINK");
    assertPage("film.html", film.toHtml());
  }

  @Test
  void picturesOfTheIndexesAreUpToDate() throws IOException {
    try (BTreeStore store =
        BTreeStore.open(
            CrashFileSystem.create().getPath("/users"), ExperimentsExampleTest.TINY_PAGES)) {
      ExperimentsExampleTest.createUsers(store);
      try (Snapshot view = store.snapshot()) {
        assertPicture(
            "users_pkey", ExperimentsExampleTest.rows(store).at(view).shape(String::valueOf));
        assertPicture(
            "users_city_idx", ExperimentsExampleTest.cities(store).at(view).shape(String::valueOf));
      }
    }
  }

  private static void assertPicture(String name, TreeShape shape) throws IOException {
    assertPage(name + ".svg", shape.toSvg());
  }

  /** With {@code -Dashlar.draw=true}, this writes the file first. */
  private static void assertPage(String name, String content) throws IOException {
    Path file = MarkdownSnippets.moduleDirectory().resolve("docs/" + name);
    if (Boolean.getBoolean("ashlar.draw")) {
      Files.writeString(file, content);
    }
    assertThat(file).usingCharset(UTF_8).hasContent(content);
  }
}
