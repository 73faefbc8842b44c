package io.ashlar.examples.microblog.web;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.examples.microblog.platform.PostId;
import io.ashlar.examples.microblog.social.Comments;
import io.ashlar.examples.microblog.social.Post;
import io.ashlar.examples.microblog.social.Trends;
import io.ashlar.examples.microblog.social.Viewer;
import java.net.URLEncoder;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;

/**
 * A post or a comment, as a client gets it. The components are its JSON, and the other methods are
 * for templates.
 *
 * @param id a string, because a JavaScript number has only 53 bits
 */
record PostView(
    String id,
    String author,
    String text,
    String image,
    int likes,
    int comments,
    boolean liked,
    boolean own) {
  /** A part of a text, and its link or an empty string. Templates escape both. */
  record Segment(String words, String link) {}

  static PostView of(Post post, Viewer viewer) {
    String author = post.key().author();
    boolean isLiked = viewer.liked().contains(post.id());
    return new PostView(
        Long.toString(post.id()),
        author,
        post.text(),
        post.image(),
        isLiked ? Math.max(1, post.likes()) : post.likes(), // A cached count can lack the own like.
        post.comments(),
        isLiked,
        author.equals(viewer.name()));
  }

  static PostView of(Comments.Comment comment) {
    return new PostView(
        Long.toString(comment.id()), comment.commenter(), comment.text(), "", 0, 0, false, false);
  }

  Name by() {
    return new Name(author);
  }

  String path() {
    return "/users/" + author + "/posts/" + id;
  }

  Instant time() {
    return PostId.timeOf(Long.parseLong(id));
  }

  String age() {
    long minutes = Duration.between(time(), Instant.now()).toMinutes();
    if (minutes < 60) {
      return minutes < 1 ? "now" : minutes + " min";
    }
    return minutes < 48 * 60 ? minutes / 60 + " h" : minutes / (24 * 60) + " days";
  }

  List<Segment> segments() {
    List<Segment> segments = new ArrayList<>();
    int end = 0;
    for (Matcher link = Trends.LINK.matcher(text); link.find(); end = link.end()) {
      segments.add(new Segment(text.substring(end, link.start()), ""));
      segments.add(new Segment(link.group(), targetOf(link.group())));
    }
    segments.add(new Segment(text.substring(end), ""));
    return segments;
  }

  private static String targetOf(String link) {
    String word = URLEncoder.encode(link.substring(1), UTF_8);
    return switch (link.charAt(0)) {
      case '#' -> "/search?q=" + word;
      case '@' -> "/users/" + word;
      default -> link;
    };
  }
}
