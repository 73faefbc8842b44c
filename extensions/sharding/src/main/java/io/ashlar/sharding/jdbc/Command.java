package io.ashlar.sharding.jdbc;

/** One execution of a statement, or one entry of a batch. */
public record Command(String sql, Parameters parameters) {}
