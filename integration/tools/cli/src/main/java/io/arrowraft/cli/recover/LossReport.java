package io.arrowraft.cli.recover;

import com.fasterxml.jackson.databind.JsonNode;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.client.Arrowraft;
import io.arrowraft.client.Database;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.TableKeys;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * Describes the ranges of an unsafe recovery, the tables in them, and the data that may be lost.
 *
 * @param ranges the ranges as the placement driver returns them
 */
record LossReport(JsonNode ranges) {
  private static final Duration CATALOG_TIMEOUT = Duration.ofSeconds(10);
  private static final KeyRange CATALOG = KeyRange.prefix(MetaKeys.all().toByteArray());
  private static final KeyRange TABLES = KeyRange.prefix(new byte[] {'t'});

  /** Reads all schemas. Prints a note and returns none if the catalog is unavailable. */
  static List<TableSchema> tables(ClientOptions options, PrintWriter out) {
    try (Database database =
        Arrowraft.connect(
            options.withTimeouts(options.timeouts().withOperation(CATALOG_TIMEOUT)))) {
      return database.catalog().tables().stream().map(database.catalog()::schema).toList();
    } catch (ArrowraftException unavailable) {
      out.println(
          "Cannot read the catalog, so tables are shown by id: " + unavailable.getMessage());
      return List.of();
    }
  }

  /** Returns whether any range contains a part of the catalog. */
  boolean hasCatalog() {
    return ranges.valueStream().anyMatch(range -> overlaps(range, CATALOG));
  }

  /**
   * Prints the report.
   *
   * @param tables all tables; empty to identify tables by id
   */
  void print(PrintWriter out, List<TableSchema> tables) {
    if (ranges.isEmpty()) {
      out.println("No region is without a majority, so no range needs to be rebuilt.");
      return;
    }
    for (JsonNode range : ranges) {
      out.printf(
          "Range [%s, %s)%n  Contains: %s%n  %s%n",
          range.path("start_key").asText(),
          range.path("end_key").asText(),
          String.join(", ", contents(range, tables)),
          loss(range));
    }
    long empty =
        ranges.valueStream().filter(r -> r.path("loss").asText().equals("all_data")).count();
    out.printf("Affected ranges: %d. Ranges that lose all their data: %d.%n", ranges.size(), empty);
    List<String> names =
        tables.stream()
            .filter(table -> ranges.valueStream().anyMatch(range -> overlaps(range, table)))
            .map(table -> table.tableName().toString())
            .toList();
    if (!names.isEmpty()) {
      out.println("Affected tables: " + String.join(", ", names));
    }
    if (hasCatalog()) {
      out.println("The catalog is affected: schemas, views, users and grants may be lost too.");
    }
  }

  private static String loss(JsonNode range) {
    String source =
        "Rebuilt from region %s on store %s."
            .formatted(range.path("region_id").asText(), range.path("store_id").asText());
    return switch (range.path("loss").asText()) {
      case "recent_writes" -> source + " Writes that reached only the failed stores are lost.";
      case "lagging_replica" ->
          source + " This replica was lagging: all writes that it had not received are lost.";
      default -> "ALL DATA IS LOST: no intact replica survives. The range is re-created empty.";
    };
  }

  private static List<String> contents(JsonNode range, List<TableSchema> tables) {
    List<String> contents = new ArrayList<>();
    if (overlaps(range, CATALOG)) {
      contents.add("the catalog");
    }
    if (tables.isEmpty() && overlaps(range, TABLES)) {
      contents.add(tableIds(keys(range)));
    }
    tables.stream()
        .filter(table -> overlaps(range, table))
        .forEach(table -> contents.add(table.tableName().toString()));
    return contents.isEmpty() ? List.of("key-value data only") : contents;
  }

  private static String tableIds(KeyRange keys) {
    OptionalLong first = TableKeys.tableIdOf(Memcomparable.lowerBound(keys.start()).toByteArray());
    byte[] end = Memcomparable.lowerBound(keys.end()).toByteArray();
    OptionalLong last = TableKeys.tableIdOf(end);
    if (last.isPresent() && end.length == TableKeys.tablePrefix(last.getAsLong()).length) {
      // The range ends where that table begins.
      last = OptionalLong.of(last.getAsLong() - 1);
    }
    if (first.isEmpty()) {
      return last.isEmpty() ? "all tables" : "tables with ids up to " + last.getAsLong();
    }
    if (first.equals(last)) {
      return "the table with id " + first.getAsLong();
    }
    return "tables with ids from "
        + first.getAsLong()
        + (last.isEmpty() ? "" : " to " + last.getAsLong());
  }

  private static KeyRange keys(JsonNode range) {
    return new KeyRange(
        Bytes.ofHex(range.path("start_key").asText()), Bytes.ofHex(range.path("end_key").asText()));
  }

  private static boolean overlaps(JsonNode range, TableSchema table) {
    return overlaps(range, TableKeys.tableRange(table.tableId()));
  }

  private static boolean overlaps(JsonNode range, KeyRange unencoded) {
    return keys(range).intersection(Memcomparable.encode(unencoded)).isPresent();
  }
}
