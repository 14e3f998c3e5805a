package io.arrowraft.sql.command.ddl.maintenance;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.ddl.TableProperties;
import io.arrowraft.sql.catalog.metadata.SessionlessSpark;
import io.arrowraft.sql.command.ddl.apply.SchemaExecutor;
import io.arrowraft.sql.command.ddl.apply.SchemaStatement;
import io.arrowraft.sql.command.ddl.table.ElementSpec.IndexSpec;
import io.arrowraft.sql.command.ddl.table.MySqlAlteration;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.tree.QualifiedName;
import io.arrowraft.sql.parser.tree.ddl.CallProcedure;
import io.arrowraft.sql.result.QueryResult;
import io.arrowraft.sql.result.ResultColumn;
import io.arrowraft.sql.result.StatementResult;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.table.TableName;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.analysis.UnresolvedProcedure;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.expressions.Literal$;
import org.apache.spark.sql.catalyst.plans.logical.Call;
import org.apache.spark.sql.connector.catalog.Identifier;
import org.apache.spark.sql.connector.read.LocalScan;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.unsafe.types.UTF8String;

/**
 * Binds and runs a call of one of the connector's procedures, such as {@code CALL
 * system.indexes('t')}.
 */
public final class SystemProcedureCall {
  private static final Map<String, List<String>> PARAMETERS =
      Map.of(
          "create_index", List.of("table", "name", "columns", "is_unique"),
          "drop_index", List.of("table", "name"),
          "indexes", List.of("table"),
          "analyze", List.of("table", "columns"),
          "statistics", List.of("table"),
          "warm", List.of("table", "columns", "timeout_seconds"),
          "restore_table", List.of("table", "timestamp", "new_name"));

  /**
   * The only parameter whose argument may be any expression. It is evaluated when the call runs.
   */
  private static final String TIMESTAMP = "timestamp";

  private final String procedure;
  private final Map<String, String> arguments;
  private final List<String> table;

  private SystemProcedureCall(String procedure, Map<String, String> arguments) {
    this.procedure = procedure;
    this.arguments = arguments;
    this.table = nameParts(required("table"));
  }

  public static SchemaStatement of(CallProcedure call) {
    String procedure = call.name().last().toLowerCase(Locale.ROOT);
    String namespace = call.name().qualifier().map(QualifiedName::last).orElse("");
    if (!namespace.equalsIgnoreCase("system") || !PARAMETERS.containsKey(procedure)) {
      throw SqlError.UNKNOWN_FUNCTION.exception(
          "Procedure %s does not exist. The namespace system has the procedures %s.",
          call.name(), new TreeSet<>(PARAMETERS.keySet()));
    }
    return new SystemProcedureCall(procedure, bind(call, PARAMETERS.get(procedure))).statement();
  }

  /**
   * Assigns the arguments to parameters by position or by name, as in {@code ('t', columns =>
   * 'n')}.
   */
  private static Map<String, String> bind(CallProcedure call, List<String> parameters) {
    Map<String, String> bound = new TreeMap<>();
    for (CallProcedure.Argument argument : call.arguments()) {
      String byPosition = bound.size() < parameters.size() ? parameters.get(bound.size()) : "";
      String parameter = argument.name().orElse(byPosition).toLowerCase(Locale.ROOT);
      Optional<String> value =
          parameter.equals(TIMESTAMP) ? Optional.of(argument.sql()) : argument.constant();
      if (value.isEmpty() || !parameters.contains(parameter) || bound.containsKey(parameter)) {
        throw SqlError.SYNTAX.exception(
            "Invalid argument %s: expected one literal other than NULL for each of %s.",
            argument.sql(), parameters);
      }
      bound.put(parameter, value.get());
    }
    return bound;
  }

  private SchemaStatement statement() {
    return switch (procedure) {
      case "create_index" -> createIndex();
      case "drop_index" -> dropIndex();
      case "restore_table" ->
          new RestoreTableStatement(
              table, required(TIMESTAMP), optional("new_name").map(SystemProcedureCall::nameParts));
      case "analyze" -> this::analyze;
      case "warm" -> SchemaStatement.readOnly(warm());
      default ->
          SchemaStatement.readOnly(
              schemas -> list(schemas, procedure, schemas.resolve(table, Privilege.SELECT)));
    };
  }

  private SchemaStatement createIndex() {
    String unique = optional("is_unique").orElse("false");
    if (!unique.equals("true") && !unique.equals("false")) {
      throw SqlError.INVALID_ARGUMENT.exception(
          "The argument 'is_unique' must be TRUE or FALSE, not %s.", unique);
    }
    IndexSpec index =
        new IndexSpec(
            Optional.of(required("name")),
            Boolean.parseBoolean(unique),
            TableProperties.names(required("columns")));
    return changeIndexes(altered -> altered.add(index));
  }

  private SchemaStatement dropIndex() {
    String index = required("name");
    return changeIndexes(altered -> altered.dropIndex(index, /* ifExists= */ false));
  }

  private SchemaStatement changeIndexes(Consumer<MySqlAlteration> action) {
    return schemas -> {
      schemas.alter(table, changes -> action.accept(new MySqlAlteration(changes, schemas)));
      return list(schemas, "indexes", schemas.resolve(table));
    };
  }

  private StatementResult analyze(SchemaExecutor schemas) {
    TableName name = schemas.resolve(table, Privilege.SELECT, Privilege.INSERT);
    return schemas.compute(() -> list(schemas, procedure, name, columns()));
  }

  private SchemaStatement warm() {
    Optional<String> timeout = optional("timeout_seconds");
    if (timeout.isPresent() && !timeout.get().matches("[1-9][0-9]{0,8}")) {
      throw SqlError.INVALID_ARGUMENT.exception(
          "The argument 'timeout_seconds' must be an integer from 1 to 999999999, not %s.",
          timeout.get());
    }
    return schemas ->
        callOnSpark(
            schemas,
            procedure,
            Stream.concat(
                Stream.of(schemas.resolve(table, Privilege.SELECT).toString(), columns()),
                timeout.map(Integer::valueOf).stream()));
  }

  private String columns() {
    return optional("columns").orElse("*");
  }

  private Optional<String> optional(String parameter) {
    return Optional.ofNullable(arguments.get(parameter));
  }

  private String required(String parameter) {
    return optional(parameter)
        .orElseThrow(
            () ->
                SqlError.INVALID_ARGUMENT.exception(
                    "Procedure %s requires the argument '%s'.", procedure, parameter));
  }

  private static List<String> nameParts(String name) {
    return List.of(name.split("\\.", -1));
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

  /** Calls a procedure of the connector that needs no Spark session. */
  private static QueryResult list(
      SchemaExecutor schemas, String procedure, TableName table, String... arguments) {
    schemas.catalog().existingTable(table);
    LocalScan scan =
        (LocalScan)
            schemas
                .context()
                .engine()
                .services()
                .catalogs()
                .procedures()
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
