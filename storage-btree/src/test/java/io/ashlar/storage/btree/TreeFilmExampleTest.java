package io.ashlar.storage.btree;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.btree.picture.TreeFilm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TreeFilmExampleTest {

  @Test
  void filmsASplitAndAMerge(@TempDir Path folder) throws IOException {
    // snippet: film
    BPlusTreeMap<Integer, String> map =
        BPlusTreeMap.builder().order(3).leafCapacity(2).splitInTheMiddle().build();
    TreeFilm film = new TreeFilm(map::shape);
    map.onStep(film);
    for (int key = 1; key <= 15; key += 2) {
      film.take("put " + key);
      map.put(key, "");
    }
    Files.writeString(folder.resolve("tree.svg"), map.shape().toSvg());
    film.take("remove 1");
    map.remove(1);
    Files.writeString(folder.resolve("film.html"), film.toHtml());
    // end

    assertThat(folder.resolve("film.html")).content().contains("put 15", "SPLIT", "MERGE");
    assertThat(folder.resolve("tree.svg")).content().contains("height 3 · 8 entries");
  }

  /** The picture in the README: to redraw it, write there what this expects. */
  @Test
  void drawsThePictureOfTheReadme() throws IOException {
    BPlusTreeMap<Integer, String> map =
        BPlusTreeMap.builder().order(3).leafCapacity(2).splitInTheMiddle().build();
    for (int key = 1; key <= 15; key += 2) {
      map.put(key, "");
    }

    assertThat(Path.of("docs/order-3.svg")).hasContent(map.shape().toSvg());
  }
}
