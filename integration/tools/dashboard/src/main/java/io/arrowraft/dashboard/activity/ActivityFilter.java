package io.arrowraft.dashboard.activity;

import io.arrowraft.dashboard.page.PageRequest;
import io.arrowraft.dashboard.page.PageRoute;
import io.arrowraft.proto.activity.RequestOrigin;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Selects queries or slow requests. An empty string or a null time selects all.
 *
 * @param table the name of a table
 * @param caller a part of the caller or of its certificate's name, in any case
 * @param query the id of a query, in hexadecimal
 * @param fromMillis the start of a period that a query or request must overlap
 */
public record ActivityFilter(
    String table, String caller, String query, Long fromMillis, Long toMillis) {
  /** Selects what ran on a table, at any time. */
  public static ActivityFilter ofTable(String table) {
    return new ActivityFilter(table, "", "", null, null);
  }

  /** Selects what a caller ran, at any time. */
  public static ActivityFilter ofCaller(String caller) {
    return new ActivityFilter("", caller, "", null, null);
  }

  static ActivityFilter of(PageRequest request) {
    String query = request.parameter("query").strip();
    return new ActivityFilter(
        request.parameter("table").strip(),
        request.parameter("caller").strip(),
        query.isEmpty() ? "" : QueryRow.formatId(QueryRow.parseId(query)),
        time(request, "from"),
        time(request, "to"));
  }

  private static Long time(PageRequest request, String name) {
    String text = request.parameter(name);
    if (!text.matches("\\d{0,15}")) {
      throw new IllegalArgumentException(
          "The parameter %s must be in milliseconds since the epoch, but is '%s'."
              .formatted(name, text));
    }
    return text.isEmpty() ? null : Long.valueOf(text);
  }

  public ActivityFilter during(long from, long to) {
    return new ActivityFilter(table, caller, query, from, to);
  }

  public String queriesUrl() {
    return url("/queries");
  }

  public String slowRequestsUrl() {
    return url("/slow-requests");
  }

  private String url(String path) {
    Object[] all = {
      "table", table, "caller", caller, "query", query, "from", fromMillis, "to", toMillis
    };
    List<Object> set = new ArrayList<>();
    for (int i = 0; i < all.length; i += 2) {
      if (all[i + 1] != null && !all[i + 1].equals("")) {
        set.addAll(List.of(all[i], all[i + 1]));
      }
    }
    return PageRoute.url(path, set.toArray());
  }

  boolean matchesTable(String name) {
    return table.isEmpty() || table.equalsIgnoreCase(name);
  }

  boolean matches(RequestOrigin origin, long queryId, long startMillis, long endMillis) {
    String sender = origin.getCaller() + "\n" + origin.getCertificate();
    return sender.toLowerCase(Locale.ROOT).contains(caller.toLowerCase(Locale.ROOT))
        && (query.isEmpty() || query.equals(QueryRow.formatId(queryId)))
        && (fromMillis == null || endMillis >= fromMillis)
        && (toMillis == null || startMillis < toMillis);
  }
}
