package io.arrowraft.sql.expression.mysql;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.sql.expression.mysql.SqlLogicScript.Entry;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import io.arrowraft.testkit.ReferenceServer;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URL;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs SQLite's sqllogictest. Its results were recorded with an old MySQL, so an outcome is also
 * correct if MySQL 8.4 has the same. Each group writes its counts and its failures to {@code
 * target/sqllogictest}.
 *
 * <p>The property {@code sqllogic.groups} is a regular expression that selects groups. The groups
 * {@code random} and {@code index} have millions of queries, of which {@code sqllogic.count} are
 * sampled with {@code sqllogic.seed}. The others run completely.
 */
@Tag("nightly")
class SqlLogicIT {
  private static final List<String> GROUPS =
      List.of(
          "evidence",
          "select1",
          "select2",
          "select3",
          "select4",
          "select5",
          "random/aggregates",
          "random/expr",
          "random/groupby",
          "random/select",
          "index/between",
          "index/commute",
          "index/delete",
          "index/in",
          "index/orderby",
          "index/orderby_nosort",
          "index/random",
          "index/view");

  /** Enough to repay the creation of a file's tables. */
  private static final int QUERIES_PER_FILE = 2_500;

  /** These groups run DDL every few queries, so they have a tenth of their share. */
  private static final String MOSTLY_DDL = "index/(delete|view)";

  private static FileSystem archive;

  private final List<String> failures = new ArrayList<>();
  private int queries;
  private int asRecorded;
  private int asMySql;
  private long queryNanos;

  @BeforeAll
  static void openArchive() throws Exception {
    URL file = SqlLogicIT.class.getResource("/test/select1.test");
    assertThat(file).as("The files of sqllogictest, which the profile 'nightly' adds").isNotNull();
    archive = FileSystems.newFileSystem(file.toURI(), Map.of());
  }

  @AfterAll
  static void closeArchive() throws IOException {
    if (archive != null) {
      archive.close();
    }
  }

  static Stream<String> groups() {
    return GROUPS.stream().filter(g -> g.matches(System.getProperty("sqllogic.groups", ".*")));
  }

  @ParameterizedTest
  @MethodSource("groups")
  void returnsTheRecordedResultsOrThoseOfMySql(String group) throws Exception {
    List<Path> files = new ArrayList<>(files(group + "[/.].*"));
    if (group.contains("/")) {
      long count = Long.getLong("sqllogic.count", 200_000);
      long allFiles = files("(?!" + MOSTLY_DDL + ")(random|index)/.*").size();
      long quota = 1 + count * files.size() / allFiles / (group.matches(MOSTLY_DDL) ? 10 : 1);
      Random random = new Random(31 * Long.getLong("sqllogic.seed", 1) + group.hashCode());
      Collections.shuffle(files, random);
      for (int i = 0; i < files.size() && queries < quota; i++) {
        long share = Math.max(QUERIES_PER_FILE, 1 + (quota - queries) / (files.size() - i));
        int wanted = (int) Math.min(share, quota - queries);
        run(SqlLogicScript.read(files.get(i)).sample(wanted, random));
      }
    } else {
      for (Path file : files) {
        run(SqlLogicScript.read(file));
      }
    }
    Path report = report(group);
    assertThat(queries).isPositive();
    assertThat(failures.size()).as("Failures in %s", report).isZero();
  }

  /** Returns the files whose paths match. Triggers are not supported. */
  private static List<Path> files(String pattern) throws IOException {
    try (Stream<Path> all = Files.walk(archive.getPath("/test"))) {
      return all.filter(file -> file.toString().matches("/test/" + pattern + "test"))
          .filter(file -> !file.toString().contains("trigger"))
          .sorted()
          .toList();
    }
  }

  private void run(SqlLogicScript script) throws Exception {
    try (TestSession ours = SqlFixture.session();
        Connection mysql = ReferenceServer.mysql().connect(ours.namespace())) {
      // MySQL runs the statements only when it has to decide.
      List<String> deferred = new ArrayList<>();
      for (Entry entry : script.entries()) {
        int query = entry.isQuery() ? 1 : 0;
        long start = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        ComparedOutcome actual = ComparedOutcome.of(ours.session(), entry.sql());
        queryNanos +=
            query * (ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - start);
        queries += query;
        if (entry.accepts(actual)) {
          asRecorded += query;
          if (!entry.isQuery()) {
            deferred.add(entry.sql());
          }
          continue;
        }
        deferred.forEach(sql -> ComparedOutcome.of(mysql, sql));
        deferred.clear();
        ComparedOutcome expected = ComparedOutcome.of(mysql, entry.sql());
        if (actual.agreesWith(expected, entry.isOrdered())) {
          asMySql += query;
        } else {
          failures.add(
              "[error %d, MySQL's error %d] %s:%d%n%s%n  ours: %s%n  MySQL: %s"
                  .formatted(
                      actual.error(),
                      expected.error(),
                      script.file(),
                      entry.line(),
                      entry.sql(),
                      actual,
                      expected));
        }
      }
      ours.run("DROP DATABASE " + ours.namespace());
    }
  }

  /** Writes the counts, and the failures in the order of their error numbers. */
  private Path report(String group) throws IOException {
    List<String> lines = new ArrayList<>();
    lines.add(
        "%s: %d queries, %d as recorded, %d as in MySQL 8.4, %d failures, %.2f ms of the session's CPU time per query"
            .formatted(
                group, queries, asRecorded, asMySql, failures.size(), queryNanos / 1e6 / queries));
    failures.stream().sorted().forEach(lines::add);
    Path directory = Files.createDirectories(Path.of("target", "sqllogictest"));
    return Files.write(directory.resolve(group.replace('/', '-') + ".txt"), lines);
  }
}
