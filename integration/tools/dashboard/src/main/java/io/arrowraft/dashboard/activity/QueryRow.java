package io.arrowraft.dashboard.activity;

import io.arrowraft.catalog.label.KeyLabel;
import io.arrowraft.catalog.label.KeyLabels;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.proto.activity.ListQueriesResponse;
import io.arrowraft.proto.activity.QuerySummary;
import io.arrowraft.proto.activity.ScanSummary;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.KeyOwner;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A query with the totals of all stores.
 *
 * @param state {@code running}, {@code cancelled}, or {@code finished} if no task is running. A
 *     query that is between two stages may start further tasks
 * @param certificate empty without TLS
 */
public record QueryRow(
    String id,
    String state,
    String caller,
    String certificate,
    long startMillis,
    long durationMillis,
    long runningTasks,
    List<Scan> scans) {
  private static final String RUNNING = "running";

  /** A string literal, which is left alone, or the id of a column. */
  private static final Pattern COLUMN = Pattern.compile("'[^']*'|#(\\d{1,18})");

  private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}&&[^\\n]]");
  private static final Pattern SOURCE = Pattern.compile("Scan (index=\\d+ )?table=\\d+");

  /**
   * The totals of the query's tasks on one table or index.
   *
   * @param range the table or index, and the first key that the tasks covered
   */
  public record Scan(
      String table,
      KeyLabel range,
      String plan,
      long tasks,
      long rowsFromChunks,
      long rowsFromRows,
      long rowsReturned,
      double cpuMillis) {}

  private record Identity(long id, String certificate) {}

  /** Merges the queries of several stores. Running queries come first, then the most recent. */
  static List<QueryRow> merge(
      Collection<ListQueriesResponse> stores, KeyLabels labels, ActivityFilter filter) {
    Map<Identity, List<QuerySummary>> parts = new LinkedHashMap<>();
    for (ListQueriesResponse store : stores) {
      for (QuerySummary part : store.getQueriesList()) {
        Identity identity = new Identity(part.getId(), part.getOrigin().getCertificate());
        parts.computeIfAbsent(identity, absent -> new ArrayList<>()).add(part);
      }
    }
    return parts.values().stream()
        .flatMap(query -> merge(query, labels, filter).stream())
        .sorted(
            Comparator.comparing((QueryRow query) -> !query.state().equals(RUNNING))
                .thenComparing(QueryRow::startMillis, Comparator.reverseOrder()))
        .toList();
  }

  private static Optional<QueryRow> merge(
      List<QuerySummary> parts, KeyLabels labels, ActivityFilter filter) {
    QuerySummary first = parts.get(0);
    long start = parts.stream().mapToLong(QuerySummary::getStartMs).min().orElseThrow();
    long end = parts.stream().mapToLong(QuerySummary::getEndMs).max().orElseThrow();
    Map<KeyOwner, List<ScanSummary>> scans =
        parts.stream()
            .flatMap(part -> part.getScansList().stream())
            .collect(
                Collectors.groupingBy(
                    scan -> new KeyOwner(scan.getTableId(), scan.getIndexId()),
                    LinkedHashMap::new,
                    Collectors.toList()));
    if (!filter.matches(first.getOrigin(), first.getId(), start, end)
        || scans.keySet().stream()
            .noneMatch(each -> filter.matchesTable(labels.tableName(each.tableId())))) {
      return Optional.empty();
    }
    long running = sum(parts, QuerySummary::getRunningTasks);
    boolean cancelled = parts.stream().anyMatch(QuerySummary::getCancelled);
    return Optional.of(
        new QueryRow(
            formatId(first.getId()),
            running > 0 ? RUNNING : cancelled ? "cancelled" : "finished",
            first.getOrigin().getCaller(),
            first.getOrigin().getCertificate(),
            start,
            end - start,
            running,
            scans.entrySet().stream()
                .map(each -> scan(each.getKey(), each.getValue(), labels))
                .toList()));
  }

  private static Scan scan(KeyOwner owner, List<ScanSummary> parts, KeyLabels labels) {
    Bytes start =
        parts.stream()
            .map(part -> Bytes.wrap(part.getStartKey().toByteArray()))
            .min(Comparator.naturalOrder())
            .orElseThrow();
    KeyRange whole = owner.range();
    KeyLabel range =
        labels.of(
            whole.contains(start) ? new KeyRange(start, whole.end()) : whole, !start.isEmpty());
    return new Scan(
        labels.tableName(owner.tableId()),
        range,
        named(parts.get(0).getPlan(), range.text(), labels.table(owner.tableId())),
        sum(parts, ScanSummary::getTasks),
        sum(parts, ScanSummary::getRowsFromChunks),
        sum(parts, ScanSummary::getRowsFromRows),
        sum(parts, ScanSummary::getRowsReturned),
        sum(parts, ScanSummary::getCpuNs) / 1e6);
  }

  /** Replaces the ids in a plan, which are all that a store knows, by names. */
  private static String named(String plan, String source, Optional<TableSchema> table) {
    Map<String, String> names = new HashMap<>();
    table.ifPresent(
        schema -> schema.columns().forEach(column -> names.put("#" + column.id(), column.name())));
    String columns =
        COLUMN
            .matcher(plan)
            .replaceAll(
                match ->
                    Matcher.quoteReplacement(names.getOrDefault(match.group(), match.group())));
    // Literals are user data, and must not control the terminal that prints the plan.
    return SOURCE
        .matcher(CONTROL.matcher(columns).replaceAll("?"))
        .replaceAll(Matcher.quoteReplacement("Scan " + source))
        .strip();
  }

  private static <T> long sum(List<T> parts, ToLongFunction<T> value) {
    return parts.stream().mapToLong(value).sum();
  }

  /** Returns the sum of a value over all scans. */
  public double total(ToDoubleFunction<Scan> value) {
    return scans.stream().mapToDouble(value).sum();
  }

  static String formatId(long id) {
    return "%016x".formatted(id);
  }

  /** Parses an id as it is displayed. */
  static long parseId(String id) {
    if (!id.matches("\\p{XDigit}{16}")) {
      throw new IllegalArgumentException(
          "'%s' is not a query id. Copy the 16 hexadecimal digits from the list of queries."
              .formatted(id));
    }
    return Long.parseUnsignedLong(id, 16);
  }
}
