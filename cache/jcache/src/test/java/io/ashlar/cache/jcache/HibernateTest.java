package io.ashlar.cache.jcache;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.util.stream.LongStream;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.cfg.Configuration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The provider as Hibernate's second-level cache, set up as the README shows. */
@Tag("long")
class HibernateTest {
  @Entity(name = "Owner")
  @Cache(usage = CacheConcurrencyStrategy.READ_WRITE, region = "owners")
  static class Owner {
    @Id long id;
    String name = "Ann";
  }

  @Entity(name = "Pet")
  static class Pet {
    @Id long id;
  }

  @Entity(name = "Visit")
  static class Visit {
    @Id long id;
  }

  private static final SessionFactory DATABASE =
      new Configuration()
          .addAnnotatedClass(Owner.class)
          .addAnnotatedClass(Pet.class)
          .addAnnotatedClass(Visit.class)
          .setProperty("hibernate.connection.url", "jdbc:h2:mem:clinic")
          .setProperty("hibernate.hbm2ddl.auto", "create")
          .setProperty("hibernate.generate_statistics", "true")
          .setProperty("hibernate.cache.use_query_cache", "true")
          .setProperty("hibernate.cache.region.factory_class", "jcache")
          .setProperty("hibernate.javax.cache.provider", AshlarCachingProvider.class.getName())
          .setProperty("hibernate.javax.cache.uri", "caches.properties")
          .setProperty("hibernate.javax.cache.missing_cache_strategy", "create")
          .buildSessionFactory();

  @AfterAll
  static void close() {
    DATABASE.close();
  }

  /**
   * Fails if the file is ignored, because a region that is set to 100 entries would then hold all
   * of them.
   */
  @Test
  void regionKeepsItsBoundAndServesCurrentValues() {
    DATABASE.inTransaction(session -> {
      for (long id = 0; id < 300; id++) {
        Owner owner = new Owner();
        owner.id = id;
        session.persist(owner);
      }
    });
    long[] cached =
        LongStream.range(0, 300)
            .filter(id -> DATABASE.getCache().containsEntity(Owner.class, id))
            .toArray();
    assertThat(cached).hasSize(100);

    DATABASE.inTransaction(session -> session.find(Owner.class, cached[0]).name = "Bob");
    DATABASE.getStatistics().clear();

    String name = DATABASE.fromSession(session -> session.find(Owner.class, cached[0]).name);
    assertThat(name).isEqualTo("Bob");
    assertThat(DATABASE.getStatistics().getSecondLevelCacheHitCount()).isOne();
  }

  /** With the default of one entry, the change of a table would be forgotten after the next one. */
  @Test
  void defaultsDoNotMakeTheQueryCacheServeOutdatedResults() {
    assertThat(count("Pet")).isZero();

    DATABASE.inTransaction(session -> session.persist(new Pet()));
    DATABASE.inTransaction(session -> session.persist(new Visit()));

    assertThat(count("Pet")).isOne();
  }

  private static long count(String entity) {
    return DATABASE.fromSession(session ->
        session
            .createSelectionQuery("select count(*) from " + entity, Long.class)
            .setCacheable(true)
            .getSingleResult());
  }
}
