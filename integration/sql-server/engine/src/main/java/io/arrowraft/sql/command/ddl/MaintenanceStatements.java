package io.arrowraft.sql.command.ddl;

import io.arrowraft.spark.cluster.ConnectedCluster;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.cluster.connection.ClusterStatistics;
import io.arrowraft.spark.planner.ddl.TableProperties;
import io.arrowraft.spark.planner.options.TikvReadOptions;
import io.arrowraft.spark.planner.statistics.TableStatistics;
import io.arrowraft.spark.planner.statistics.analyze.AnalyzedColumns;
import io.arrowraft.sql.catalog.metadata.SessionlessSpark;
import io.arrowraft.sql.catalog.metadata.TextResults;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.limit.LimitedParser;
import io.arrowraft.sql.expression.value.SqlValue;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.Token;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.result.QueryResult;
import io.arrowraft.sql.result.ResultColumn;
import io.arrowraft.sql.result.StatementResult;
import io.arrowraft.sql.result.UpdateResult;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.table.Column;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.analysis.UnresolvedProcedure;
import org.apache.spark.sql.catalyst.analysis.UnresolvedTable;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.expressions.Literal$;
import org.apache.spark.sql.catalyst.plans.logical.Call;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.connector.catalog.Identifier;
import org.apache.spark.sql.connector.read.LocalScan;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.unsafe.types.UTF8String;

/**
 * Parses {@code TRUNCATE}, {@code ANALYZE}, {@code CALL} and the statements about partitions. The
 * latter and {@code warm} run on Spark, which receives them as plans.
 */
final class MaintenanceStatements {
  private static final Map<String, List<String>> PARAMETERS =
      Map.of(
          "create_index", List.of("table", "name", "columns", "is_unique"),
          "drop_index", List.of("table", "name"),
          "indexes", List.of("table"),
          "analyze", List.of("table", "columns"),
          "statistics", List.of("table"),
          "warm", List.of("table", "columns", "timeout_seconds"),
          "restore_table", List.of("table", "timestamp", "new_name"));

  private MaintenanceStatements() {}

  static SchemaStatement truncate(TokenCursor tokens) {
    tokens.accept("TABLE");
    List<String> name = tokens.qualifiedName();
    if (tokens.at("PARTITION")) {
      return deletePartitions("TRUNCATE TABLE", name, partition(tokens));
    }
    tokens.expectEnd();
    return SchemaStatement.of(schemas -> schemas.truncate(name));
  }

  /** Returns a statement that deletes the rows of the partitions that {@code clause} names. */
  static SchemaStatement deletePartitions(String verb, List<String> name, List<Token> clause) {
    return schemas -> {
      TableSchema table = schemas.catalog().existingTable(schemas.resolve(name, Privilege.DROP));

      return onPartitions(schemas, verb, table, SqlText.join(clause));
    };
  }

  static SchemaStatement showPartitions(TokenCursor tokens) {
    List<String> name = tokens.qualifiedName();
    String clause = tokens.atEnd() ? "" : SqlText.join(partition(tokens));
    return SchemaStatement.readOnly(
        schemas ->
            onPartitions(
                schemas,
                "SHOW PARTITIONS",
                schemas.catalog().existingTable(schemas.resolve(name, Privilege.SELECT)),
                clause));
  }

  /** Returns the final {@code PARTITION} clause, in which Spark's grammar allows only literals. */
  private static List<Token> partition(TokenCursor tokens) {
    int start = tokens.position();
    tokens.expect("PARTITION");
    tokens.parenthesized();
    tokens.expectEnd();
    tokens.seek(start);
    return tokens.rest();
  }

  /** Parses a command about partitions, and applies it to a table whose name is resolved. */
  private static StatementResult onPartitions(
      SchemaExecutor schemas, String verb, TableSchema table, String clause) {
    LogicalPlan command = new LimitedParser().parsePlan(verb + " t " + clause);
    return schemas.executeOnSpark(
        command.withNewChildren(Trees.seq(List.of(relation(table, verb)))));
  }

  private static LogicalPlan relation(TableSchema table, String command) {
    TableName name = table.tableName();
    return new UnresolvedTable(
        Trees.seq(List.of(SessionlessSpark.CATALOG, name.namespace(), name.name())),
        command,
        false);
  }

  private static StatementResult callOnSpark(
      SchemaExecutor schemas, String procedure, Stream<Object> arguments) {
    return schemas.executeOnSpark(
        new Call(
            new UnresolvedProcedure(
                Trees.seq(List.of(SessionlessSpark.CATALOG, "system", procedure))),
            Trees.seq(arguments.<Expression>map(Literal$.MODULE$::apply).toList()),
            true));
  }

  /** Parses the columns of {@code ANALYZE TABLE}, which may depend on the earlier statistics. */
  private static BiFunction<TableSchema, TableStatistics, List<Column>> analyzedColumns(
      TokenCursor tokens) {
    if (tokens.accept("FOR", "ALL", "COLUMNS")) {
      return (table, known) -> table.columns();
    } else if (tokens.accept("FOR", "COLUMNS")) {
      List<String> names = tokens.commaSeparated(tokens::identifier);
      return (table, known) -> AnalyzedColumns.named(table, names);
    }
    return AnalyzedColumns::byDefault;
  }

  static SchemaStatement analyze(TokenCursor tokens) {
    tokens.acceptAny("NO_WRITE_TO_BINLOG", "LOCAL");
    tokens.expect("TABLE");
    List<List<String>> names = tokens.commaSeparated(tokens::qualifiedName);
    boolean isSpark = tokens.accept("COMPUTE", "STATISTICS");
    boolean noScan = tokens.accept("NOSCAN");
    var columns = noScan ? null : analyzedColumns(tokens);
    tokens.expectEnd();
    return schemas -> {
      List<List<String>> report = new ArrayList<>();
      for (List<String> name : names) {
        TableSchema table =
            schemas
                .catalog()
                .existingTable(schemas.resolve(name, Privilege.SELECT, Privilege.INSERT));
        ClusterStatistics statistics =
            ConnectedCluster.at(schemas.context().engine().location()).statistics();
        schemas.compute(
            () -> {
              TableStatistics known = statistics.reload(table.tableId());
              if (!noScan) {
                statistics.analyze(table, columns.apply(table, known), TikvReadOptions.defaults());
              }
              return known;
            });
        report.add(List.of(table.tableName().toString(), "analyze", "status", "OK"));
      }
      return isSpark
          ? UpdateResult.NONE
          : TextResults.of(List.of("Table", "Op", "Msg_type", "Msg_text"), report);
    };
  }

  static SchemaStatement call(TokenCursor tokens) {
    List<String> parts = tokens.qualifiedName();
    String procedure = parts.get(parts.size() - 1).toLowerCase(Locale.ROOT);
    if (parts.size() < 2
        || !parts.get(parts.size() - 2).equalsIgnoreCase("system")
        || !PARAMETERS.containsKey(procedure)) {
      throw SqlError.UNKNOWN_FUNCTION.exception(
          "Procedure %s does not exist. The namespace system has the procedures %s.",
          String.join(".", parts), new TreeSet<>(PARAMETERS.keySet()));
    }
    Map<String, String> arguments = arguments(tokens, PARAMETERS.get(procedure));
    Function<String, String> required =
        name ->
            Optional.ofNullable(arguments.get(name))
                .orElseThrow(
                    () ->
                        SqlError.INVALID_ARGUMENT.exception(
                            "Procedure %s requires the argument '%s'.", procedure, name));
    List<String> table = List.of(required.apply("table").split("\\.", -1));
    return switch (procedure) {
      case "create_index" -> {
        var index =
            new TableElement.IndexSpec(
                Optional.of(required.apply("name")),
                isUnique(arguments),
                TableProperties.names(required.apply("columns")));
        yield changeIndexes(table, altered -> altered.add(index));
      }
      case "drop_index" -> {
        String index = required.apply("name");
        yield changeIndexes(table, altered -> altered.dropIndex(index, false));
      }
      case "restore_table" ->
          new RestoreTableStatement(
              table,
              required.apply("timestamp"),
              Optional.ofNullable(arguments.get("new_name"))
                  .map(name -> List.of(name.split("\\.", -1))));
      case "analyze" ->
          schemas -> {
            TableName name = schemas.resolve(table, Privilege.SELECT, Privilege.INSERT);
            return schemas.compute(
                () -> list(schemas, procedure, name, arguments.getOrDefault("columns", "*")));
          };
      case "warm" -> SchemaStatement.readOnly(warm(table, arguments));
      default ->
          SchemaStatement.readOnly(
              schemas -> list(schemas, procedure, schemas.resolve(table, Privilege.SELECT)));
    };
  }

  private static SchemaStatement warm(List<String> table, Map<String, String> arguments) {
    Optional<String> timeout = Optional.ofNullable(arguments.get("timeout_seconds"));
    if (timeout.isPresent() && !timeout.get().matches("[1-9][0-9]{0,8}")) {
      throw SqlError.INVALID_ARGUMENT.exception(
          "The argument 'timeout_seconds' must be an integer from 1 to 999999999, not %s.",
          timeout.get());
    }
    return schemas ->
        callOnSpark(
            schemas,
            "warm",
            Stream.concat(
                Stream.of(
                    schemas.resolve(table, Privilege.SELECT).toString(),
                    arguments.getOrDefault("columns", "*")),
                timeout.map(Integer::valueOf).stream()));
  }

  private static boolean isUnique(Map<String, String> arguments) {
    String value = arguments.getOrDefault("is_unique", "false");
    if (!value.equals("true") && !value.equals("false")) {
      throw SqlError.INVALID_ARGUMENT.exception(
          "The argument 'is_unique' must be TRUE or FALSE, not %s.", value);
    }
    return value.equals("true");
  }

  private static Map<String, String> arguments(TokenCursor tokens, List<String> parameters) {
    Map<String, String> arguments = new TreeMap<>();
    tokens.expect("(");
    do {
      String name = arguments.size() < parameters.size() ? parameters.get(arguments.size()) : "";
      if (tokens.peek().isName() && (tokens.peek(1).is("=") || tokens.peek(1).is("=>"))) {
        name = tokens.identifier().toLowerCase(Locale.ROOT);
        if (!tokens.accept("=", ">")) {
          tokens.expect("=>");
        }
      }
      // The timestamp may be any expression, and is evaluated when the statement runs.
      Object value =
          name.equals("timestamp")
              ? SqlText.join(tokens.until(","))
              : SqlValue.ofLiteral(tokens.literal()).value();
      if (value == null
          || !parameters.contains(name)
          || arguments.put(name, value.toString()) != null) {
        throw tokens.error("expected one value other than NULL for each of " + parameters);
      }
    } while (tokens.accept(","));
    tokens.expect(")");
    tokens.expectEnd();
    return arguments;
  }

  private static SchemaStatement changeIndexes(
      List<String> table, Consumer<MySqlAlteration> action) {
    return schemas -> {
      MySqlStatements.alter(table, List.of(action)).run(schemas);
      return list(schemas, "indexes", schemas.resolve(table));
    };
  }

  /** Calls a procedure of the connector that needs no Spark session. */
  private static QueryResult list(
      SchemaExecutor schemas, String procedure, TableName table, String... arguments) {
    schemas.catalog().existingTable(table);
    LocalScan scan =
        (LocalScan)
            SessionlessSpark.catalog(schemas.context())
                .loadProcedure(Identifier.of(new String[] {"system"}, procedure))
                .bind(new StructType())
                .call(
                    new GenericInternalRow(
                        Stream.concat(Stream.of(table.toString()), Stream.of(arguments))
                            .map(UTF8String::fromString)
                            .toArray()))
                .next();
    return QueryResult.of(
        Stream.of(scan.readSchema().fields())
            .map(field -> ResultColumn.of(field.name(), field.dataType()))
            .toList(),
        List.of(scan.rows()));
  }
}
