package io.arrowraft.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import io.arrowraft.dashboard.page.PageRoute;
import picocli.CommandLine.Option;

/** The options that select queries or slow requests, which are read from the dashboard's pages. */
final class ActivitySelection {
  @Option(
      names = "--table",
      paramLabel = "NAME",
      description = "Show only this table, such as shop.orders.")
  private String table = "";

  @Option(
      names = "--caller",
      paramLabel = "TEXT",
      description =
          "Show only callers or certificate names that contain this text, such as sql:alice.")
  private String caller = "";

  @Option(names = "--query", paramLabel = "ID", description = "Show only this query.")
  private String query = "";

  @Option(
      names = "--offset",
      paramLabel = "N",
      description = "Skip N entries. At most 100 are shown.")
  private int offset;

  /**
   * Loads a page, and warns about what is missing from it.
   *
   * @param list the field that holds the page's list
   */
  JsonNode load(CtlRequests pd, String path, String list) {
    JsonNode view =
        pd.get(
            PageRoute.url(
                path, "format", "json", "table", table, "caller", caller, "query", query, "offset",
                offset));
    view.at("/selection/unavailable")
        .forEachEntry(
            (source, stale) ->
                pd.warn(
                    "%s is unavailable (%s), so its data is missing or outdated."
                        .formatted(source, stale.path("reason").asText())));
    JsonNode paged = view.path(list);
    if (paged.hasNonNull("next_url")) {
      pd.warn(
          "%d in total. Use --offset=%d to see more."
              .formatted(paged.path("total").asInt(), offset + paged.path("items").size()));
    }
    return view;
  }

  boolean isOneQuery() {
    return !query.isEmpty();
  }

  /** Formats the caller of an entry, with its certificate's name if it has one. */
  static String callerOf(JsonNode entry) {
    String certificate = entry.path("certificate").asText();
    return (entry.path("caller").asText() + (certificate.isEmpty() ? "" : " [" + certificate + "]"))
        .strip();
  }
}
