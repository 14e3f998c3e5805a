package io.arrowraft.e2e.spark;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.testkit.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.spark.sql.execution.datasources.v2.BatchScanExec;

/**
 * Generates, from EXPLAIN output, the table in the manual that lists what each TPC-H query pushes
 * down.
 */
final class PushDownTable {
  private static final Path PAGE = SourceTree.resolve("integration/docs/spark/queries.md");
  private static final String HEAD =
      "| Query | Filtered columns | Columns filtered by join keys | Aggregated tables |\n"
          + "|---|---|---|---|\n";
  private static final Pattern TABLE = Pattern.compile(Pattern.quote(HEAD) + "(\\|.*\n)*");

  private static final String COLUMN = "\\b[a-z]{1,2}_[a-z]+\\b";
  private static final Pattern FILTERED = Pattern.compile(COLUMN + "(?! IS NOT NULL)");
  private static final Pattern JOINED = Pattern.compile(COLUMN + "(?= IN )");

  private final StringBuilder text = new StringBuilder(HEAD);

  void add(String query, List<BatchScanExec> scans) {
    Set<String> filtered = new TreeSet<>();
    Set<String> joined = new TreeSet<>();
    Set<String> aggregated = new TreeSet<>();
    for (BatchScanExec scan : scans) {
      FILTERED
          .matcher(part(scan, "pushed filters"))
          .results()
          .forEach(found -> filtered.add(found.group()));
      JOINED
          .matcher(part(scan, "join filters"))
          .results()
          .forEach(found -> joined.add(found.group()));
      if (!part(scan, "pushed aggregates").equals("[]")) {
        aggregated.add(scan.table().name().replaceFirst(".*\\.", ""));
      }
    }
    text.append(
        "| %s | %s | %s | %s |\n"
            .formatted(
                query,
                String.join(", ", filtered),
                String.join(", ", joined),
                String.join(", ", aggregated)));
  }

  void checkManual(boolean rewrite) throws IOException {
    Matcher table = TABLE.matcher(Files.readString(PAGE));
    assertThat(table.find()).as("%s has a table that begins with %s", PAGE, HEAD).isTrue();
    if (rewrite) {
      Files.writeString(PAGE, table.replaceFirst(Matcher.quoteReplacement(text.toString())));
    } else {
      assertThat(text.toString())
          .as("the table in %s; regenerate it with -Dtpch.rewrite=true", PAGE)
          .isEqualTo(table.group());
    }
  }

  /** Returns the value of {@code name=} in a scan's description. */
  private static String part(BatchScanExec scan, String name) {
    Matcher part =
        Pattern.compile(name + "=(.*?), [a-z ]+[a-z]=").matcher(scan.scan().description());
    return part.find() ? part.group(1) : "[]";
  }
}
