package io.ashlar.storage.btree.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.btree.map.BPlusTreeMap;
import io.ashlar.storage.btree.picture.TreeFilm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Draws a tree, and records how it changes step by step. */
@Tag("jdk")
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

    assertThat(folder.resolve("film.html")).content(UTF_8).contains("put 15", "SPLIT", "MERGE");
    assertThat(folder.resolve("tree.svg")).content(UTF_8).contains("height 3 · 8 entries");
  }
}
