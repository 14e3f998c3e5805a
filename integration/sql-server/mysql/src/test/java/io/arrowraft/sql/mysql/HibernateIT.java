package io.arrowraft.sql.mysql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.sql.testing.SqlFixture;
import jakarta.persistence.CascadeType;
import jakarta.persistence.Column;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.EnumType;
import jakarta.persistence.Enumerated;
import jakarta.persistence.FetchType;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.Lob;
import jakarta.persistence.LockModeType;
import jakarta.persistence.LockTimeoutException;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OptimisticLockException;
import jakarta.persistence.Version;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.cfg.Configuration;
import org.hibernate.exception.ConstraintViolationException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs a Hibernate application on Connector/J, with the dialect that Hibernate detects. */
class HibernateIT {
  private static final String NAMESPACE = SqlFixture.newNamespace();
  private static final Instant PLACED = Instant.parse("2024-02-29T12:30:15.123456Z");

  private static SessionFactory factory;

  private Customer ann;

  enum State {
    NEW,
    PAID
  }

  @Entity(name = "Customer")
  static class Customer {
    @Id
    @GeneratedValue(strategy = GenerationType.IDENTITY)
    Long id;

    @Version int version;

    @Column(unique = true, nullable = false)
    String name;

    boolean active = true;
    UUID token = UUID.fromString("00ff275c-0000-4000-8000-123456789abc");
    LocalDate born = LocalDate.of(1990, 5, 17);
    LocalTime callAt = LocalTime.of(8, 30);
    Duration patience = Duration.ofMillis(1500);
    double score = 0.1;
    @Lob String notes = "It's a \\ 📚";
    @Lob byte[] photo = {0, -1, '\''};
    @ElementCollection Set<String> tags = new HashSet<>();

    @OneToMany(mappedBy = "customer", cascade = CascadeType.ALL, orphanRemoval = true)
    List<Purchase> purchases = new ArrayList<>();

    void buy(String total, State state) {
      Purchase purchase = new Purchase();
      purchase.customer = this;
      purchase.total = new BigDecimal(total);
      purchase.state = state;
      purchases.add(purchase);
    }
  }

  @Entity(name = "Purchase")
  static class Purchase {
    /** MySQL has no sequences, so Hibernate allocates these ids from a table. */
    @Id
    @GeneratedValue(strategy = GenerationType.SEQUENCE)
    Long id;

    @ManyToOne(fetch = FetchType.LAZY, optional = false)
    Customer customer;

    @Enumerated(EnumType.STRING)
    State state;

    BigDecimal total;
    Instant placed = PLACED;
  }

  private static SessionFactory open(String schemaAction) {
    return new Configuration()
        .addAnnotatedClass(Customer.class)
        .addAnnotatedClass(Purchase.class)
        .setProperty("hibernate.connection.url", MySqlFixture.shared().url(NAMESPACE))
        .setProperty("hibernate.connection.username", "root")
        .setProperty("hibernate.hbm2ddl.auto", schemaAction)
        .setProperty("hibernate.hbm2ddl.halt_on_error", "true")
        .setProperty("hibernate.jdbc.batch_size", "25")
        .buildSessionFactory();
  }

  private static Customer customer(String name) {
    Customer customer = new Customer();
    customer.name = name;
    return customer;
  }

  /** Returns the rows of an HQL query, each in the form {@code [1, Ann]}. */
  private static List<String> rows(String hql) {
    return factory.fromTransaction(
        session ->
            session.createSelectionQuery(hql, Object[].class).list().stream()
                .map(Arrays::toString)
                .toList());
  }

  private static int update(String hql) {
    return factory.fromTransaction(session -> session.createMutationQuery(hql).executeUpdate());
  }

  @BeforeAll
  static void createSchema() {
    factory = open("create-only");
  }

  @AfterAll
  static void close() {
    factory.close();
  }

  @BeforeEach
  void insertCustomers() {
    update("delete from Purchase");
    update("delete from Customer");
    ann = customer("Ann");
    ann.tags.addAll(List.of("early", "loyal"));
    ann.buy("10.50", State.PAID);
    ann.buy("4.25", State.NEW);
    factory.inTransaction(
        session -> {
          session.persist(ann);
          session.persist(customer("Bob"));
        });
  }

  @Test
  void createdSchemaValidatesAndSurvivesAnUpdate() {
    open("update").close();
    factory.getSchemaManager().validateMappedObjects();
    assertThat(rows("select count(*) from Purchase")).containsExactly("[2]");
  }

  @Test
  void loadsWhatWasPersisted() {
    factory.inTransaction(
        session -> {
          Customer loaded = session.find(Customer.class, ann.id);
          assertThat(loaded)
              .usingRecursiveComparison()
              .ignoringFields("purchases", "tags")
              .isEqualTo(ann);
          assertThat(loaded.tags).containsExactlyInAnyOrder("early", "loyal");
          assertThat(loaded.purchases)
              .extracting(purchase -> purchase.total + " " + purchase.placed)
              .containsExactlyInAnyOrder("10.50 " + PLACED, "4.25 " + PLACED);
        });
  }

  @Test
  void batchesInsertsAcrossSequenceAllocationsAndCascadesRemoval() {
    Customer eve = customer("Eve");
    for (int i = 1; i <= 120; i++) {
      eve.buy(String.valueOf(i), State.NEW);
    }
    factory.inTransaction(session -> session.persist(eve));
    assertThat(rows("select count(distinct id), sum(total) from Purchase"))
        .containsExactly("[122, 7274.75]");
    factory.inTransaction(session -> session.remove(session.find(Customer.class, eve.id)));
    assertThat(rows("select count(*) from Purchase")).containsExactly("[2]");
  }

  @Test
  void runsQueries() {
    assertThat(
            rows(
                "select c.name, count(p), sum(p.total) from Customer c left join c.purchases p"
                    + " where c.active group by c.name order by 3 desc nulls last"))
        .containsExactly("[Ann, 2, 14.75]", "[Bob, 0, null]");
    assertThat(
            rows(
                "select upper(name) || '!', size(purchases), year(born), born + 1 month, length(name)"
                    + " from Customer where 'loyal' member of tags and name ilike 'a%'"))
        .containsExactly("[ANN!, 2, 1990, 1990-06-17, 3]");
    assertThat(rows("select name from Customer order by name limit 1 offset 1"))
        .containsExactly("[Bob]");
    assertThat(rows("select state, rank() over (order by total) from Purchase order by total"))
        .containsExactly("[NEW, 1]", "[PAID, 2]");
    List<Customer> fetched =
        factory.fromTransaction(
            session ->
                session
                    .createSelectionQuery(
                        "select distinct c from Customer c join fetch c.purchases where c.token = :token",
                        Customer.class)
                    .setParameter("token", ann.token)
                    .list());
    assertThat(fetched).singleElement().satisfies(found -> assertThat(found.purchases).hasSize(2));
  }

  @Test
  void runsBulkMutations() {
    assertThat(update("update Purchase set total = total * 2 where customer.name = 'Ann'"))
        .isEqualTo(2);
    assertThat(update("update versioned Customer set active = false where purchases is empty"))
        .isEqualTo(1);
    assertThat(update("delete from Purchase p where p.total < 10 and p.customer.active"))
        .isEqualTo(1);
    assertThat(rows("select total from Purchase")).containsExactly("[21.00]");
    assertThat(rows("select name, version from Customer where not active"))
        .containsExactly("[Bob, 1]");
  }

  @Test
  void reportsTheViolatedConstraint() {
    assertThatThrownBy(() -> factory.inTransaction(session -> session.persist(customer("Ann"))))
        .isInstanceOfSatisfying(
            ConstraintViolationException.class,
            failure -> assertThat(failure.getConstraintName()).startsWith("Customer.UK"));
    assertThatThrownBy(() -> update("delete from Customer"))
        .isInstanceOf(ConstraintViolationException.class);
  }

  @Test
  void optimisticLockDetectsAConcurrentUpdate() {
    assertThatThrownBy(
            () ->
                factory.inTransaction(
                    session -> {
                      Customer stale = session.find(Customer.class, ann.id);
                      factory.inTransaction(other -> other.find(Customer.class, ann.id).score = 1);
                      stale.score = 2;
                    }))
        .isInstanceOf(OptimisticLockException.class);
    assertThat(rows("select score from Customer where name = 'Ann'")).containsExactly("[1.0]");
  }

  @Test
  void pessimisticLockExcludesOtherTransactionsUntilCommit() {
    factory.inTransaction(
        session -> {
          session.find(Customer.class, ann.id, LockModeType.PESSIMISTIC_WRITE).score = 5;
          assertThatThrownBy(() -> factory.fromTransaction(this::lockWithoutWaiting))
              .isInstanceOf(LockTimeoutException.class);
        });
    assertThat(factory.fromTransaction(this::lockWithoutWaiting).score).isEqualTo(5);
  }

  private Customer lockWithoutWaiting(Session session) {
    return session.find(
        Customer.class,
        ann.id,
        LockModeType.PESSIMISTIC_WRITE,
        Map.<String, Object>of("jakarta.persistence.lock.timeout", 0));
  }
}
