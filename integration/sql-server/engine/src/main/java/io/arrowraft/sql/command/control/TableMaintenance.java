package io.arrowraft.sql.command.control;

import io.arrowraft.catalog.check.IndexCheck;
import io.arrowraft.sql.catalog.metadata.CatalogReader;
import io.arrowraft.sql.catalog.metadata.TextResults;
import io.arrowraft.sql.parser.tree.QualifiedName;
import io.arrowraft.sql.parser.tree.command.TableMaintenanceStatement;
import io.arrowraft.sql.result.StatementResult;
import io.arrowraft.sql.session.ClientSession;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.sql.session.SqlCommand;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.BiConsumer;

/** {@code CHECK}, {@code OPTIMIZE} and {@code REPAIR TABLE}, which report on each table in rows. */
public record TableMaintenance(TableMaintenanceStatement statement, ClientSession session)
    implements SqlCommand {
  private static final int FINDINGS_MAX = 100;

  @Override
  public StatementResult execute(StatementContext context) {
    session.transaction().commit();
    session.running().makeStandalone();
    CatalogReader catalog = new CatalogReader(context);
    List<List<String>> rows = new ArrayList<>();
    String operation = statement.operation().name().toLowerCase(Locale.ROOT);
    for (QualifiedName written : statement.tables()) {
      TableName name = catalog.resolve(written.parts());
      session.user().require(Privilege.SELECT, name.namespace(), name.name());
      BiConsumer<String, String> report =
          (type, text) -> rows.add(List.of(name.toString(), operation, type, text));
      if (catalog.table(name).isEmpty()) {
        report.accept(
            "Error",
            (catalog.view(name).isPresent() ? "'%s' is not BASE TABLE" : "Table '%s' doesn't exist")
                .formatted(name));
        report.accept("status", "Operation failed");
      } else {
        maintain(name, context, report);
      }
    }
    return TextResults.of(List.of("Table", "Op", "Msg_type", "Msg_text"), rows);
  }

  private void maintain(
      TableName name, StatementContext context, BiConsumer<String, String> report) {
    switch (statement.operation()) {
      case CHECK -> check(name, context, report);
      case OPTIMIZE -> {
        report.accept(
            "note",
            "Table does not need optimize, because the stores compact it in the background");
        report.accept("status", "OK");
      }
      case REPAIR ->
          report.accept("note", "The storage engine for the table doesn't support repair");
    }
  }

  private static void check(
      TableName name, StatementContext context, BiConsumer<String, String> report) {
    TableSchema table = context.await(context.table(name).schemaAt(context.reader()));
    IndexCheck check = new IndexCheck(context.engine().client(), context.reader(), table);
    List<String> found = new ArrayList<>();
    IndexCheck.Listener listener =
        (keys, findings) -> {
          context.checkCancelled();
          findings.stream()
              .limit(FINDINGS_MAX - found.size())
              .forEach(finding -> found.add(finding.describe(table.asWritten())));
        };
    check.checkRows(listener);
    check.indexes().forEach(index -> check.checkEntries(index, listener));
    found.forEach(finding -> report.accept("Warning", finding));
    report.accept(found.isEmpty() ? "status" : "error", found.isEmpty() ? "OK" : "Corrupt");
  }
}
