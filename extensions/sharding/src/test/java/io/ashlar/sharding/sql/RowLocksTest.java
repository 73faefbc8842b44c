package io.ashlar.sharding.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RowLocksTest {
  private final RowLocks locks = new RowLocks(List.of("country", "Plan"));

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT * FROM Country WHERE code = ? FOR NO KEY UPDATE",
        "select from shop.public.country for /* a mutex */ key share",
        "select from only (\"Plan\") for update skip locked",
        "table country for update",
        "(table country) for update",
        "((select from country)) for update",
        "select from account a join country c on a.country = c.code for update",
        "select from account a, country c for update of a for share of c",
        "select from account a, country c for update of a, c nowait",
        "select from (account a join country c using (code)) for update of c",
        "select from account, lateral (select from country) c for update of c",
        "select a is distinct from b from country for update",
        "select from account where exists (select from country for update)",
        "with c as (select from country for update) delete from account",
        "insert into account select * from country for share on conflict do nothing",
        "declare c cursor for select from country for update",
        "select 1; select from country for update; select from account for update of account",
        "do $do$ begin perform from country for update; end $do$",
        "do 'begin perform from country where code = ''de'' for update; end'",
        "begin execute 'select from country for update'; end",
        "begin execute format('select from country where code = %L for update', c); end",
        "select quota as limit from country for update",
        "select from country c where c.perform for update",
        "select from country where code in (values ('de') union select 'fr') for update",
        "insert into codes (select code from country) for update",
        "with x as (select 1) (select from country) for update",
        "begin for r in (select from country) for update loop null; end loop; end",
        "select from ((select from country)) s for update of s",
        "select from {oj country c left outer join account on true} for update of c",
        "do E'begin perform from country\\nfor\\tupdate; end'",
        "declare q text := 'select from country for update'; begin execute q; end",
        "create function pg_temp.f() returns void language sql as 'select from country for update'",
        "select U&'unreadable' from country for update"
      })
  void findsALockThatCoversARelation(String sql) {
    assertThat(locks.occurIn(sql)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select from country",
        "select from plan for update",
        "select id, country from account order by id, country for update",
        "select extract(year from born), country from account for update",
        "select from account join address using (id, country) for update",
        "select from account a join address b on (country = b.code) for update",
        "select from account a left join country c on c.code = a.country for update of a",
        "select from account where country in (select code from country) for update",
        "select from (select country from account) a for update",
        "with c as (select from country) select from account, c for update",
        "select from country; select from account for update",
        "for r in select from account a, country for update of a loop update account set country = 1",
        "for r in select from country loop for key in select 1 loop null; end loop; end loop",
        "select from account a join account b on a.country is distinct from b.country for update",
        "select cents is distinct from 1, a.country from account a for update",
        "select from country -- not for update",
        "insert into note values ('select from country for update') on conflict do nothing"
      })
  void ignoresLocksOnOtherRowsAndMentionsOfARelation(String sql) {
    assertThat(locks.occurIn(sql)).isFalse();
  }
}
