package io.ashlar.sharding.plan;

/**
 * Why a statement cannot run on several shards. Both parts are sentences without a full stop.
 *
 * @param reason names the clause
 * @param remedy how to rewrite the statement
 */
public record Rejection(String reason, String remedy) {}
