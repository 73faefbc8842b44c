package io.ashlar.conventions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Field;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class SourcePatchTest {
  private static SourcePatch patch(String original, String replacement) {
    return new SourcePatch("io.ashlar.conventions", "MarkdownSnippets", original, replacement);
  }

  @Test
  void loadsThePatchedClassAlongsideTheOriginal() throws ReflectiveOperationException {
    SourcePatch patch = patch("REGION_END = \"// end\"", "REGION_END = \"patched\"");

    Field field = patch.load("MarkdownSnippets").getDeclaredField("REGION_END");
    field.setAccessible(true);

    assertThat(field.get(null)).isEqualTo("patched");
    assertThat(patch.load("MarkdownTestNames")).isNotEqualTo(MarkdownTestNames.class);
    assertThatThrownBy(() -> patch.load("Missing")).hasMessageContaining("Missing");
  }

  @Test
  void rejectsAPatchThatNoLongerFits() {
    assertThatThrownBy(() -> patch("no such code", "").load("")).hasMessageContaining("once");
    assertThatThrownBy(() -> patch("import", "").load("")).hasMessageContaining("once");
    assertThatThrownBy(() -> patch("public final class", "?").load(""))
        .hasMessageContaining("does not compile");
  }
}
