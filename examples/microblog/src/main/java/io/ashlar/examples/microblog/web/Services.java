package io.ashlar.examples.microblog.web;

import io.ashlar.examples.microblog.feed.FanOut;
import io.ashlar.examples.microblog.feed.Feeds;
import io.ashlar.examples.microblog.image.Images;
import io.ashlar.examples.microblog.social.Accounts;
import io.ashlar.examples.microblog.social.Comments;
import io.ashlar.examples.microblog.social.Graph;
import io.ashlar.examples.microblog.social.Posts;
import io.ashlar.examples.microblog.social.Sessions;
import io.ashlar.examples.microblog.social.Trends;

/** The parts of the application that requests use. */
public record Services(
    Accounts accounts,
    Sessions sessions,
    Graph graph,
    Posts posts,
    Comments comments,
    Trends trends,
    Feeds feeds,
    FanOut fanOut,
    Images images) {}
