package io.ashlar.messaging.engine;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SqlEffectTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "ROLLBACK",
        " commit and chain;",
        "End",
        "abort work",
        "PREPARE TRANSACTION 'x'",
        "SELECT 1; ROLLBACK; SET x = 1",
        "-- it's a comment\nCOMMIT",
        "/* a /* nested */ comment */ COMMIT",
        "SELECT 'a\\'; COMMIT",
        "SELECT E'it''s \\' here', $1, 4 / 2 - 1, a$b$; COMMIT"
      })
  void findsTheEndOfATransaction(String sql) {
    assertThat(SqlEffect.of(sql)).isEqualTo(SqlEffect.ENDS_TRANSACTION);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SET LOCAL app.tenant = 'a'",
        "SELECT 1; set role tenant",
        "SELECT pg_catalog.set_config('app.tenant', ?, true)",
        "DO $$ BEGIN SET LOCAL x.y = 1; END $$",
        "CREATE TEMP TABLE t (n int) ON COMMIT DROP",
        "CREATE LOCAL TEMPORARY TABLE t (n int)"
      })
  void findsStateThatLastsUntilTheCommit(String sql) {
    assertThat(SqlEffect.of(sql)).isEqualTo(SqlEffect.LOCAL_STATE);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "UPDATE weather SET temp = CASE WHEN true THEN 1 END",
        "ROLLBACK TO SAVEPOINT a",
        "PREPARE p AS SELECT 1",
        "SELECT '; COMMIT', \"; COMMIT\", e'\\'; COMMIT', $a$ $$; COMMIT $a$ -- ; COMMIT",
        "CREATE FUNCTION f() RETURNS int BEGIN ATOMIC SELECT 1; END",
        "SELECT 1 /* unterminated; COMMIT",
        "SELECT e'unterminated; COMMIT"
      })
  void ignoresKeywordsInOtherPlaces(String sql) {
    assertThat(SqlEffect.of(sql)).isEqualTo(SqlEffect.NONE);
  }
}
