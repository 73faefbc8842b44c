package io.ashlar.examples.microblog;

import static io.ashlar.testkit.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.examples.microblog.RunningSite.User;
import io.ashlar.examples.microblog.image.Images;
import io.ashlar.examples.microblog.lab.Landscapes;
import io.ashlar.examples.microblog.node.Operations;
import io.ashlar.examples.microblog.platform.Hashes;
import io.ashlar.kv.Bucket;
import java.io.ByteArrayInputStream;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import tools.jackson.databind.JsonNode;

/** Images, as a browser uploads and fetches them. */
@ExtendWith(RunningSite.Shared.class)
@Tag("long")
class ImageUploadTest {

  @Test
  void imageIsStoredOnceServedInThreeSizesAndGoneWithItsLastPost(RunningSite site)
      throws Exception {
    User ada = site.signUp("ada");
    byte[] file = Landscapes.draw(1);
    Browser browser = new Browser(site.url);

    JsonNode first = site.client.upload(ada.token(), "", "k1", file).join();
    JsonNode second = site.client.upload(ada.token(), "again", "k2", file).join();

    String hash = Hashes.of(file);
    String folder = "/images/" + hash;
    assertThat(List.of(first, second))
        .allMatch(reply -> reply.get("image").asString().equals(hash));
    Bucket<String, byte[]> sizes = site.store.bucket("sizes", String.class, byte[].class);
    eventually(() ->
        assertThat(sizes.get(hash + "/LARGE"))
            .as("the event resizes it before any request")
            .isNotNull());
    for (var size : Map.of("small", 240, "medium", 720, "large", 1_000).entrySet()) {
      assertThat(
              ImageIO.read(site.url.resolve(folder + "/" + size.getKey() + ".jpg").toURL())
                  .getWidth())
          .isEqualTo(size.getValue());
    }
    assertThat(
            browser
                .get(folder + "/small.jpg", "If-None-Match", "\"a\", W/\"" + hash + '"')
                .statusCode())
        .isEqualTo(304);
    assertThat(browser.get(folder + "/original.jpg").statusCode()).isEqualTo(404);

    ada.send("/users/" + ada.name() + "/posts/" + first.get("id").asString() + "/delete");
    site.services.images().collect(Instant.MAX);
    site.rpc.service(Operations.class).purgeImages();
    assertThat(browser.get(folder + "/small.jpg").statusCode()).isEqualTo(200);

    ada.send("/users/" + ada.name() + "/posts/" + second.get("id").asString() + "/delete");
    eventually(() -> assertThat(browser.get(folder + "/small.jpg").statusCode()).isEqualTo(404));
    site.services.images().collect(Instant.EPOCH);
    assertThat(sizes.get(hash + "/SMALL")).as("a recent upload may still get its post").isNotNull();
    site.services.images().collect(Instant.MAX);
    assertThat(sizes.get(hash + "/SMALL")).isNull();
  }

  @Test
  void siteSurvivesHostileImagesAndStillAcceptsAPhoto(RunningSite site) throws Exception {
    for (byte[] image : HostileInputs.images().values()) {
      User eve = site.signUp("eve");
      for (int i = 0; i < 10; i++) {
        site.client.upload(eve.token(), "", "k" + i, image).join();
      }
    }

    User ada = site.signUp("ada");
    site.client.upload(ada.token(), "a photo", "k", Landscapes.draw(3)).join();
    assertThat(ada.feed()).containsExactly("a photo");
  }

  @Test
  void oversizedAndMalformedUploadsAreExplainedAndPostNothing(RunningSite site)
      throws SQLException {
    User ada = site.signUp("ada");
    Map<String, byte[]> uploads =
        Map.of(
            "413 {\"error\":\"The image is too large. The limit is 8 MB", new byte[11_000_000],
            "The limit is 8 MB", new byte[Images.MAX_BYTES + 1],
            "no JPEG, PNG or GIF", "<svg onload='alert(1)'/>".getBytes(UTF_8),
            "415", new byte[0],
            "damaged or incomplete", Arrays.copyOf(Landscapes.draw(2), 5_000));

    uploads.forEach((reason, file) ->
        assertThatThrownBy(site.client.upload(ada.token(), "text", "k", file)::join)
            .hasMessageContaining(reason));
    assertThat(ada.feed()).isEmpty();
  }

  @Test
  void collectionDeletesOnlyOldImagesThatNoPostShows(RunningSite site) throws Exception {
    User ada = site.signUp("ada");
    Images images = site.services.images();
    Instant beforeUploads = Instant.now();
    byte[] largest = Arrays.copyOf(Landscapes.draw(41), Images.MAX_BYTES);
    String shown =
        site.client.upload(ada.token(), "", "k1", largest).join().get("image").asString();
    String unused = images.store(ada.name(), new ByteArrayInputStream(Landscapes.draw(42)));

    images.collect(beforeUploads);
    assertThat(images.isIntact(unused)).isTrue();

    images.collect(Instant.now().plusSeconds(1));
    assertThat(images.isIntact(unused)).isFalse();
    assertThat(images.isIntact(shown)).isTrue();
  }
}
