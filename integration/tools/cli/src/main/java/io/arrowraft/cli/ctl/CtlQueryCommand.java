package io.arrowraft.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import io.arrowraft.dashboard.page.Formats;
import io.arrowraft.dashboard.page.PageRoute;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Lists and cancels the queries that run on the stores. */
@Command(
    name = "query",
    mixinStandardHelpOptions = true,
    description = "List or cancel the queries that Spark and the SQL server run on the stores.",
    subcommands = {CtlQueryCommand.ListQueries.class, CtlQueryCommand.CancelQuery.class})
final class CtlQueryCommand implements Runnable {
  /** Declared here so that the connection options may precede the subcommand. */
  @SuppressWarnings("UnusedVariable") // picocli reads it
  @Mixin
  private CtlRequests pd;

  @Spec private CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "Missing a subcommand: list or cancel.");
  }

  @Command(
      name = "list",
      mixinStandardHelpOptions = true,
      description =
          "List the running queries, then the recent ones. With --query, also show the pushed plans.")
  static final class ListQueries implements Callable<Integer> {
    @Mixin private ActivitySelection selection;
    @Mixin private CtlRequests pd;
    @Spec private CommandSpec spec;

    @Override
    public Integer call() {
      JsonNode view = selection.load(pd, "/queries", "queries");
      JsonNode queries = view.at("/queries/items");
      pd.print(view, all -> table(queries));
      if (selection.isOneQuery() && !pd.isJsonOutput()) {
        PrintWriter out = spec.commandLine().getOut();
        queries.findValuesAsText("plan").forEach(plan -> out.printf("%n%s%n", plan));
        out.flush();
      }
      return 0;
    }

    private static TextTable table(JsonNode queries) {
      TextTable table =
          new TextTable(
              "ID",
              "STATE",
              "CALLER",
              "TABLES",
              "DURATION",
              "CPU",
              "FROM CHUNKS",
              "FROM ROWS",
              "RETURNED");
      for (JsonNode query : queries) {
        table.row(
            query.path("id"),
            query.path("state"),
            ActivitySelection.callerOf(query),
            query
                .path("scans")
                .valueStream()
                .map(scan -> scan.path("table").asText())
                .distinct()
                .collect(Collectors.joining(",")),
            Formats.millis(query.path("duration_millis").asLong()),
            Formats.millis(total(query, "cpu_millis")),
            Formats.count(total(query, "rows_from_chunks")),
            Formats.count(total(query, "rows_from_rows")),
            Formats.count(total(query, "rows_returned")));
      }
      return table;
    }

    private static double total(JsonNode query, String field) {
      return query
          .path("scans")
          .valueStream()
          .mapToDouble(scan -> scan.path(field).asDouble())
          .sum();
    }
  }

  @Command(
      name = "cancel",
      mixinStandardHelpOptions = true,
      description =
          "Cancel a query on all stores. Its Spark job or SQL statement fails. The exit status is 1 if"
              + " the query is unknown or a store did not confirm the cancellation.")
  static final class CancelQuery implements Callable<Integer> {
    @Parameters(paramLabel = "ID", description = "ID of the query, from `ctl query list`.")
    private String id;

    @Mixin private CtlRequests pd;
    @Spec private CommandSpec spec;

    @Override
    public Integer call() {
      JsonNode result =
          pd.post(
              PageRoute.url("/queries/" + CtlRequests.urlEncode(id) + "/cancel", "format", "json"));
      PrintWriter out = spec.commandLine().getOut();
      out.println(pd.isJsonOutput() ? result.toString() : result.path("message").asText());
      out.flush();
      return result.path("succeeded").asBoolean() ? 0 : 1;
    }
  }
}
