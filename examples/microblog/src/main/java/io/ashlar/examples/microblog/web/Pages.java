package io.ashlar.examples.microblog.web;

import io.ashlar.cache.CacheLoadException;
import io.ashlar.examples.microblog.feed.PostPage;
import io.ashlar.examples.microblog.feed.Ranking;
import io.ashlar.examples.microblog.platform.RequestException;
import io.ashlar.examples.microblog.platform.Timeouts;
import io.ashlar.examples.microblog.social.Accounts;
import io.ashlar.examples.microblog.social.Comments;
import io.ashlar.examples.microblog.social.Draft;
import io.ashlar.examples.microblog.social.Graph;
import io.ashlar.examples.microblog.social.Post;
import io.ashlar.examples.microblog.social.Viewer;
import io.ashlar.resilience.ResilienceException;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The requests that only read. */
final class Pages {
  private static final int SHOWN_NAMES = 12;

  private final Services services;
  private final Views views;
  private final PostViews postViews;

  Pages(Services services, Views views, Timeouts timeouts) {
    this.services = services;
    this.views = views;
    postViews = new PostViews(services.graph(), timeouts.step());
  }

  void home(Visit visit) throws IOException {
    if (visit.userOrNull() == null && !visit.wantsJson()) {
      search(visit);
      return;
    }
    Viewer viewer = services.graph().viewer(visit.user());
    Ranking.Source feed = (before, size) -> services.feeds().newest(viewer, before, size);
    String cursor = visit.query("cursor");
    PostPage page =
        switch (visit.query("order")) {
          case "", "newest" -> feed.newest(PostPage.parse(cursor), visit.pageSize());
          case "ranked" -> Ranking.page(feed, cursor, visit.pageSize(), Instant.now());
          default -> throw new RequestException(400, "The order is newest or ranked.");
        };
    boolean isRanked = visit.query("order").equals("ranked");
    views.show(
        visit,
        "feed",
        dataOf(page, viewer),
        Map.of("title", "Home", "ranked", isRanked, "first", cursor.isEmpty()));
  }

  /** Asks all shards, so the page is degraded while any of them is down. */
  void search(Visit visit) throws IOException {
    String words = new Draft(visit.query("q"), "search").text();
    int size = visit.pageSize();
    PostPage page;
    List<String> people = List.of();
    try {
      page =
          PostPage.of(
              services.posts().search(words, PostPage.parse(visit.query("cursor")), size + 1),
              size);
      people = services.accounts().search(words.toLowerCase(Locale.ROOT).replace("@", ""));
    } catch (SQLException e) {
      page = new PostPage(List.of(), "", true);
    }
    Map<String, Object> data = dataOf(page, viewerOrGuest(visit));
    data.put("people", Name.all(people));
    views.show(
        visit, "search", data, Map.of("title", words.isEmpty() ? "Explore" : "Search", "q", words));
  }

  void profile(Visit visit) throws IOException, SQLException {
    String name = visit.nameInPath();
    Graph graph = services.graph();
    Viewer viewer = viewerOrGuest(visit);
    int followers = graph.followerCount(name, viewer);
    List<String> following = graph.following(name);
    int size = visit.pageSize();
    Map<String, Object> data =
        dataOf(
            PostPage.of(
                services.posts().of(name, PostPage.parse(visit.query("cursor")), size + 1), size),
            viewer);
    data.put("followerCount", followers);
    data.put("followers", Name.all(graph.followers(name, "", SHOWN_NAMES, viewer)));
    data.put("followingCount", following.size());
    data.put("following", Name.all(following.subList(0, Math.min(following.size(), SHOWN_NAMES))));
    data.put("followed", viewer.authors().contains(name));
    views.show(
        visit,
        "profile",
        data,
        Map.of(
            "title",
            name,
            "person",
            new Name(name),
            "self",
            name.equals(viewer.name()),
            "hasMoreFollowers",
            followers > SHOWN_NAMES,
            "reach",
            String.format(Locale.ROOT, "%,d", followers)));
  }

  void followers(Visit visit) throws IOException, SQLException {
    String name = visit.nameInPath();
    String after = visit.query("cursor");
    if (!after.isEmpty() && !Accounts.isName(after)) {
      throw new RequestException(400, "The cursor is the name after which the list goes on.");
    }
    Viewer viewer = viewerOrGuest(visit);
    int count = services.graph().followerCount(name, viewer);
    int size = visit.pageSize();
    List<String> found = services.graph().followers(name, after, size + 1, viewer);
    views.show(
        visit,
        "followers",
        Map.of(
            "followerCount",
            count,
            "followers",
            Name.all(found.stream().limit(size).toList()),
            "next",
            found.size() > size ? found.get(size - 1) : ""),
        Map.of(
            "title",
            "Followers of " + name,
            "person",
            new Name(name),
            "reach",
            String.format(Locale.ROOT, "%,d", count)));
  }

  void post(Visit visit) throws IOException, SQLException {
    Post post = services.posts().get(visit.postInPath());

    int size = visit.pageSize();
    List<Comments.Comment> found =
        services.comments().of(post.key(), PostPage.parse(visit.query("cursor")), size + 1);
    views.show(
        visit,
        "thread",
        Map.of(
            "post", postViews.of(List.of(post), viewerOrGuest(visit)).getFirst(),
            "replies", found.stream().limit(size).map(PostView::of).toList(),
            "next", found.size() > size ? Long.toString(found.get(size - 1).id()) : ""),
        Map.of("title", "Post by " + post.key().author(), "large", true));
  }

  private Viewer viewerOrGuest(Visit visit) {
    String user = visit.userOrNull();
    try {
      return user == null ? PostViews.GUEST : services.graph().viewer(user);
    } catch (CacheLoadException | ResilienceException shardIsDown) {
      return PostViews.GUEST;
    }
  }

  private Map<String, Object> dataOf(PostPage page, Viewer viewer) {
    Map<String, Object> data = new LinkedHashMap<>();
    data.put("posts", postViews.of(page.posts(), viewer));
    data.put("next", page.next());
    data.put("degraded", page.isDegraded());
    return data;
  }
}
