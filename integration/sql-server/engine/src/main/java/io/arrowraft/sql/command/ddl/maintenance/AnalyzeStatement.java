package io.arrowraft.sql.command.ddl.maintenance;

import io.arrowraft.spark.planner.cluster.ConnectedReader;
import io.arrowraft.spark.planner.cluster.connection.ClusterStatistics;
import io.arrowraft.spark.planner.options.TikvReadOptions;
import io.arrowraft.spark.planner.statistics.TableStatistics;
import io.arrowraft.spark.planner.statistics.analyze.AnalyzedColumns;
import io.arrowraft.sql.catalog.metadata.TextResults;
import io.arrowraft.sql.command.ddl.apply.SchemaExecutor;
import io.arrowraft.sql.command.ddl.apply.SchemaStatement;
import io.arrowraft.sql.command.ddl.apply.UnsupportedDdl;
import io.arrowraft.sql.parser.tree.QualifiedName;
import io.arrowraft.sql.parser.tree.ddl.AnalyzeTables;
import io.arrowraft.sql.result.StatementResult;
import io.arrowraft.sql.result.UpdateResult;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.table.Column;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.List;

/** Runs {@code ANALYZE TABLE}, which computes the optimizer's statistics. */
public record AnalyzeStatement(AnalyzeTables statement) implements SchemaStatement {
  public AnalyzeStatement {
    if (statement.target() == AnalyzeTables.Target.HISTOGRAMS) {
      throw UnsupportedDdl.feature("ANALYZE TABLE ... HISTOGRAM");
    }
  }

  @Override
  public StatementResult run(SchemaExecutor schemas) {
    List<List<String>> report = new ArrayList<>();
    for (QualifiedName name : statement.names()) {
      TableSchema table =
          schemas
              .catalog()
              .existingTable(schemas.resolve(name.parts(), Privilege.SELECT, Privilege.INSERT));
      analyze(schemas, table);
      report.add(List.of(table.tableName().toString(), "analyze", "status", "OK"));
    }
    return statement.computeStatistics()
        ? UpdateResult.NONE
        : TextResults.of(List.of("Table", "Op", "Msg_type", "Msg_text"), report);
  }

  private void analyze(SchemaExecutor schemas, TableSchema table) {
    ClusterStatistics statistics =
        ConnectedReader.at(schemas.context().engine().location()).statistics();
    schemas.compute(
        () -> {
          TableStatistics known = statistics.reload(table.tableId());
          if (statement.target() != AnalyzeTables.Target.NO_SCAN) {
            statistics.analyze(table, columns(table, known), TikvReadOptions.defaults());
          }
          return known;
        });
  }

  private List<Column> columns(TableSchema table, TableStatistics known) {
    return switch (statement.target()) {
      case ALL_COLUMNS -> table.columns();
      case LISTED_COLUMNS -> AnalyzedColumns.named(table, statement.columns());
      default -> AnalyzedColumns.byDefault(table, known);
    };
  }
}
