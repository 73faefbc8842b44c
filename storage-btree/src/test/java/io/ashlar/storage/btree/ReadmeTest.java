package io.ashlar.storage.btree;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.MarkdownSnippets;
import io.ashlar.storage.btree.map.BPlusTreeMap;
import io.ashlar.storage.btree.picture.TreeShape;
import io.ashlar.testkit.files.CrashFileSystem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class ReadmeTest {
  @Test
  void showsOnlyJavaThatIsCompiledAndRun() {
    MarkdownSnippets.assertTested("README.md", "src/test/java");
    MarkdownSnippets.assertTested("docs/guide.md", "src/test/java");
  }

  @Test
  void guideShowsTheMeasuredIsolationTable() {
    assertThat(MarkdownSnippets.moduleDirectory().resolve("docs/guide.md"))
        .content()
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
  void picturesOfTheIndexesAreUpToDate() throws IOException {
    try (BTreeStore store =
        BTreeStore.open(
            CrashFileSystem.create().getPath("/users"), ExperimentsExampleTest.TINY_PAGES)) {
      ExperimentsExampleTest.createUsers(store);
      try (Snapshot view = store.snapshot()) {
        assertPicture("users_pkey", ExperimentsExampleTest.rows(view).shape(String::valueOf));
        assertPicture("users_city_idx", ExperimentsExampleTest.cities(view).shape(key -> key));
      }
    }
  }

  /** With {@code -Dashlar.draw=true}, this redraws the picture first. */
  private static void assertPicture(String name, TreeShape shape) throws IOException {
    Path picture = MarkdownSnippets.moduleDirectory().resolve("docs/" + name + ".svg");
    if (Boolean.getBoolean("ashlar.draw")) {
      Files.writeString(picture, shape.toSvg());
    }
    assertThat(picture).hasContent(shape.toSvg());
  }
}
