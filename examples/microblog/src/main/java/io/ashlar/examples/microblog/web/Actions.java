package io.ashlar.examples.microblog.web;

import io.ashlar.examples.microblog.platform.Event;
import io.ashlar.examples.microblog.platform.PostId;
import io.ashlar.examples.microblog.platform.RequestException;
import io.ashlar.examples.microblog.social.Draft;
import io.javalin.http.UploadedFile;
import java.io.IOException;
import java.io.InputStream;
import java.sql.SQLException;
import java.util.Map;

/** The requests of users that change something. Each can be retried safely. */
final class Actions {
  private final Services services;

  Actions(Services services) {
    this.services = services;
  }

  void post(Visit visit) throws IOException, SQLException {
    Draft draft = visit.draft();
    UploadedFile upload = visit.http.uploadedFile("image");
    String image = "";
    if (!visit.field("image").isEmpty()) {
      throw new RequestException(
          400, "The field image must be a file. With curl, use -F image=@FILE instead of -d.");
    } else if (upload != null && (upload.size() > 0 || !upload.filename().isEmpty())) {
      try (InputStream file = upload.content()) {
        image = services.images().store(visit.user(), file);
      }
    }
    PostId post = services.posts().create(visit.user(), draft, image);
    services.fanOut().showToAuthor(post);
    Views.done(visit, "/", Map.of("id", Long.toString(post.id()), "image", image));
  }

  void delete(Visit visit) throws IOException, SQLException {
    PostId post = visit.postInPath();
    if (!post.author().equals(visit.user())) {
      throw new RequestException(403, "Only its author can delete a post.");
    }
    services.posts().delete(post);
    Views.done(visit, "/", Map.of());
  }

  void comment(Visit visit) throws IOException, SQLException {
    services.comments().add(visit.postInPath(), visit.user(), visit.draft());
    returnToPost(visit);
  }

  void like(Visit visit) throws IOException, SQLException {
    services
        .graph()
        .set(new Event.Liked(visit.user(), services.posts().get(visit.postInPath()).key(), true));
    returnToPost(visit);
  }

  void unlike(Visit visit) throws IOException, SQLException {
    services
        .graph()
        .set(new Event.Liked(visit.user(), services.posts().get(visit.postInPath()).key(), false));
    returnToPost(visit);
  }

  private static void returnToPost(Visit visit) throws IOException {
    Views.done(
        visit, "/users/" + visit.nameInPath() + "/posts/" + visit.postInPath().id(), Map.of());
  }

  void follow(Visit visit) throws IOException, SQLException {
    change(visit, new Event.Followed(visit.user(), visit.nameInPath(), true));
  }

  void unfollow(Visit visit) throws IOException, SQLException {
    change(visit, new Event.Followed(visit.user(), visit.nameInPath(), false));
  }

  private void change(Visit visit, Event.Followed edge) throws IOException, SQLException {
    services.graph().set(edge);
    Views.done(visit, "/users/" + edge.followee(), Map.of());
  }
}
