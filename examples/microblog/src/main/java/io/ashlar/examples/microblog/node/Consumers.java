package io.ashlar.examples.microblog.node;

import io.ashlar.examples.microblog.platform.Broadcast;
import io.ashlar.examples.microblog.platform.Event;
import io.ashlar.examples.microblog.platform.Events;
import io.ashlar.examples.microblog.platform.Notice;
import io.ashlar.examples.microblog.web.Services;
import java.io.IOException;
import java.sql.SQLException;

/**
 * Handles each event. It resends the notices that change a feed, in case the instance that served
 * the request crashed after its commit.
 */
record Consumers(Services services, Broadcast instances, Broadcast edges)
    implements Events.Handler {
  @Override
  public void handle(Event event) throws IOException, SQLException {
    if (event instanceof Event.Posted posted) {
      services.fanOut().deliver(posted.post());
    } else if (event instanceof Event.Followed edge) {
      instances.sendLater(Notice.of(Notice.Kind.VIEWER, edge.follower()));
      services.graph().mirror(edge);
      if (edge.active()) {
        services.fanOut().backfill(edge.follower(), edge.followee());
      }
    } else if (event instanceof Event.Liked edge) {
      services.graph().mirror(edge);
    } else if (event instanceof Event.Uploaded upload) {
      services.images().resize(upload.image());
    } else if (event instanceof Event.Deleted deleted) {
      instances.sendLater(Notice.of(Notice.Kind.POST, deleted.post()));
      if (!deleted.image().isEmpty()) {
        edges.send(Notice.of(Notice.Kind.IMAGE, deleted.image()));
      }
    }
  }
}
