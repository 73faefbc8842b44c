package io.ashlar.examples.microblog.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.examples.microblog.RunningSite;
import io.ashlar.examples.microblog.RunningSite.User;
import io.ashlar.examples.microblog.feed.PostPage;
import io.ashlar.examples.microblog.social.Post;
import io.ashlar.examples.microblog.social.Viewer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(RunningSite.Shared.class)
@Tag("long")
class PostViewsTest {
  @Test
  void showsTheCachedLikesWhileTheShardsHang(RunningSite site) throws SQLException {
    User author = site.signUp("author");
    author.post("popular");
    Viewer viewer = site.services.graph().viewer(author.name());
    Post post =
        site.services.feeds().newest(viewer, PostPage.parse(""), 1).posts().getFirst().withLikes(7);
    PostViews views = new PostViews(site.services.graph(), Duration.ofMillis(100));

    try (Connection _ = lockLikers(site.databases.get(0));
        Connection _ = lockLikers(site.databases.get(1))) {
      assertThat(views.of(List.of(post), viewer)).containsExactly(PostView.of(post, viewer));
    }
  }

  private static Connection lockLikers(String database) throws SQLException {
    Connection connection = DriverManager.getConnection(database);
    connection.setAutoCommit(false);
    try (Statement statement = connection.createStatement()) {
      statement.execute("LOCK TABLE likers");
    }
    return connection;
  }
}
