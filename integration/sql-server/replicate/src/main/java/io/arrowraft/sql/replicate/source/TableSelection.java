package io.arrowraft.sql.replicate.source;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The tables of the source that are replicated. In a pattern, {@code *} matches any characters.
 *
 * @param include empty for all tables
 * @param foldsCase whether the source's table names are case-insensitive
 */
public record TableSelection(
    String database, List<Pattern> include, List<Pattern> exclude, boolean foldsCase) {
  public static TableSelection of(SourceServer server, List<String> include, List<String> exclude) {
    boolean foldsCase = !server.variable("lower_case_table_names").equals("0");
    return new TableSelection(
        server.address().database(),
        compile(include, foldsCase),
        compile(exclude, foldsCase),
        foldsCase);
  }

  private static List<Pattern> compile(List<String> patterns, boolean foldsCase) {
    return patterns.stream()
        .map(
            each ->
                Pattern.compile(
                    Pattern.quote(each).replace("*", "\\E.*\\Q"),
                    foldsCase ? Pattern.CASE_INSENSITIVE : 0))
        .toList();
  }

  public boolean isDatabase(String name) {
    return foldsCase ? database.equalsIgnoreCase(name) : database.equals(name);
  }

  /** Returns the name under which a table is replicated, or empty if it is not selected. */
  public Optional<String> find(String ofDatabase, String table) {
    return isDatabase(ofDatabase)
            && (include.isEmpty() || matches(include, table))
            && !matches(exclude, table)
        ? Optional.of(foldsCase ? table.toLowerCase(Locale.ROOT) : table)
        : Optional.empty();
  }

  private static boolean matches(List<Pattern> patterns, String table) {
    return patterns.stream().anyMatch(pattern -> pattern.matcher(table).matches());
  }

  /** Returns the estimated number of rows of each selected table that exists now. */
  public SortedMap<String, Long> list(SourceServer server) {
    SortedMap<String, Long> selected = new TreeMap<>();
    server
        .tables()
        .forEach(
            (table, rows) -> find(database, table).ifPresent(name -> selected.put(name, rows)));
    return selected;
  }
}
