-- The first column of each table is its shard key, and always the name of a user.
-- So the rows of one user are on one shard, and change in one transaction.

CREATE TABLE users (
  name text PRIMARY KEY,
  password text NOT NULL, -- a bcrypt hash; empty if the account cannot log in
  followers int NOT NULL DEFAULT 0
);

CREATE TABLE posts (
  author text,
  id bigint,
  request text NOT NULL, -- the client's idempotency key
  body text NOT NULL,
  image text NOT NULL, -- a content hash, or empty
  words text[] NOT NULL, -- the terms of the body, for search
  listed boolean NOT NULL, -- whether search finds it
  deleted boolean NOT NULL DEFAULT false,
  likes int NOT NULL DEFAULT 0,
  comments int NOT NULL DEFAULT 0,
  PRIMARY KEY (author, id),
  UNIQUE (author, request)
);
CREATE INDEX ON posts (id) WHERE listed;
CREATE INDEX ON posts USING gin (words) WHERE listed;
CREATE INDEX ON posts (image) WHERE image <> '';

CREATE TABLE comments (
  author text, -- of the post
  post bigint,
  id bigint,
  commenter text NOT NULL,
  request text NOT NULL,
  body text NOT NULL,
  PRIMARY KEY (author, post, id),
  UNIQUE (author, post, commenter, request)
);

-- A request writes the first table of each pair. Its event updates the second, on another shard.
CREATE TABLE following (follower text, followee text, PRIMARY KEY (follower, followee));
CREATE TABLE followers (followee text, follower text, PRIMARY KEY (followee, follower));

CREATE TABLE likes (liker text, post bigint, PRIMARY KEY (liker, post));
CREATE TABLE likers (author text, post bigint, liker text, PRIMARY KEY (author, post, liker));
