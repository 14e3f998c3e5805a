package io.arrowraft.sql.command.ddl.apply;

import io.arrowraft.catalog.stage.StageWriter;
import io.arrowraft.catalog.stage.TableStage;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.function.assign.Adjustments;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.types.SparkValues;
import io.arrowraft.sql.catalog.SqlTable;
import io.arrowraft.sql.catalog.metadata.AutoIncrement;
import io.arrowraft.sql.catalog.metadata.SqlQuoting;
import io.arrowraft.sql.catalog.type.DeclaredType;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.assign.ColumnConversion;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.plan.BoundStatement;
import io.arrowraft.sql.plan.QueryPlan;
import io.arrowraft.sql.result.ResultColumn;
import io.arrowraft.sql.result.RowStream;
import io.arrowraft.sql.session.SessionState;
import io.arrowraft.sql.session.SqlErrors;
import io.arrowraft.sql.session.SqlMode;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.table.Column;
import io.arrowraft.table.ColumnValue;
import io.arrowraft.table.TableSchema;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.BoundReference;
import org.apache.spark.sql.catalyst.expressions.Expression;

/**
 * Writes the result of a query to a staging table, which becomes visible with all rows at once.
 *
 * @param altering whether a new column that needs a value gets its type's zero, as it does in place
 */
record TableCopy(SchemaExecutor schemas, TableDefinition table, boolean altering) {
  private static final long BUFFER_BYTES = 8L << 20;

  /**
   * Copies the rows, passes the sealed stage to {@code publish}, and returns the number of rows.
   * The columns of the query are matched by name, and the other columns get their defaults.
   */
  long run(BoundStatement query, Consumer<TableStage> publish) {
    // A cancelled wait would abandon a stage, which holds back garbage collection until released.
    TableStage stage =
        schemas.context().engine().client().await(schemas.tables().stages().stage(table));
    try (RowStream rows = schemas.execute(query)) {
      long count = write(rows, ((QueryPlan) query.plan()).columns(), stage);
      publish.accept(stage);
      return count;
    } finally {
      schemas.context().engine().client().await(stage.release());
    }
  }

  /**
   * Gives a table a schema that its rows cannot have in place. Fails if a row is written meanwhile.
   */
  static void rebuild(SchemaExecutor schemas, TableSchema before, TableChanges changes) {
    if (!changes.setsCounter() && AutoIncrement.column(changes.schema()).isPresent()) {
      changes.setCounter(AutoIncrement.next(schemas.context(), before).orElse(1L), false);
    }
    StringJoiner columns = new StringJoiner(", ").setEmptyValue("1 AS `.`");
    for (Column column : before.columns()) {
      changes
          .newNameOf(column.name())
          .filter(name -> !changes.schema().column(name).orElseThrow().isComputed())
          .ifPresent(
              name ->
                  columns.add(
                      SqlQuoting.identifier(column.name()) + " AS " + SqlQuoting.identifier(name)));
    }
    BoundStatement query =
        schemas.plan(
            SqlText.parse(
                "SELECT " + columns + " FROM " + SqlQuoting.table(before.tableName()),
                Dialect.SPARK));
    new TableCopy(schemas, TableChanges.definitionOf(changes.schema()), /* altering= */ true)
        .run(
            query,
            stage -> {
              if (!schemas.catalog().existingTable(before.tableName()).equals(before)
                  || !schemas.change(
                      stage.alterIfUnchanged(
                          before.tableId(), schemas.context().reader().timestamp()))) {
                throw SqlError.DEADLOCK.exception(
                    "Table %s was not altered, because it was modified while its rows were copied. Pause its writers and retry.",
                    before.tableName());
              }
            });
  }

  private long write(RowStream rows, List<ResultColumn> given, TableStage stage) {
    StatementContext context = schemas.context();
    // One run is buffered while the previous one is being sent.
    context.reserve(2 * BUFFER_BYTES);
    StageWriter writer = schemas.tables().stages().stageWriter(stage.state(), BUFFER_BYTES);
    List<Function<InternalRow, Object>> values =
        stage.schema().columns().stream()
            .map(column -> valueOf(stage.schema(), column, given))
            .toList();
    long count = 0;
    for (InternalRow row; (row = rows.next()) != null; count++) {
      context.checkCancelled();
      Object[] converted = new Object[values.size()];
      for (int i = 0; i < converted.length; i++) {
        converted[i] = values.get(i).apply(row);
      }
      context.await(writer.add(converted));
    }
    context.await(stage.seal(context.await(writer.finish())));
    return count;
  }

  /** A column that keeps its type keeps its values, even those that only Spark can write. */
  private Function<InternalRow, Object> converted(int ordinal, ResultColumn given, Column column) {
    DeclaredType from =
        given
            .source()
            .flatMap(source -> source.table().column(source.column()))
            .map(DeclaredType::of)
            .orElseGet(() -> DeclaredType.closestTo(given.type()));
    if (from.equals(DeclaredType.of(column)) && given.type().equals(SqlTable.valueTypeOf(column))) {
      return row -> SparkValues.value(row, ordinal, given.type(), column.name());
    }
    SessionState session = schemas.context().session();
    ColumnConversion conversion = new ColumnConversion(column, session);
    Adjustments adjustments =
        SqlMode.isStrict(session.modes())
            ? Adjustments.REJECT
            : (error, warning, message) -> session.warn(SqlErrors.errorOf(warning), message);
    Expression operand =
        ColumnConversion.evaluable(
                conversion.operand(
                    Trees.attribute(given.name(), given.type(), true)
                        .withMetadata(from.toMetadata())))
            .transformUp(
                Trees.everywhere(
                    node ->
                        node instanceof Attribute
                            ? new BoundReference(ordinal, given.type(), true)
                            : node));
    return row -> conversion.apply(operand.eval(row), operand.dataType(), adjustments);
  }

  /** As in MySQL, 0 requests a generated key, unless an altered column was generated already. */
  private boolean replacesZero(ResultColumn given) {
    SessionState session = schemas.context().session();
    return session.dialect() == Dialect.MYSQL
        && !session.modes().contains(SqlMode.NO_AUTO_VALUE_ON_ZERO)
        && !(altering
            && given
                .source()
                .flatMap(
                    source ->
                        source.table().column(source.column()).flatMap(source.table()::identityOf))
                .isPresent());
  }

  private Function<InternalRow, Object> valueOf(
      TableSchema table, Column column, List<ResultColumn> given) {

    for (int i = 0; i < given.size(); i++) {
      if (given.get(i).name().equalsIgnoreCase(column.name())) {
        Function<InternalRow, Object> value = converted(i, given.get(i), column);
        return table.identityOf(column).isPresent() && replacesZero(given.get(i))
            ? value.andThen(
                key -> key instanceof Number number && number.longValue() == 0 ? null : key)
            : value;
      }
    }
    if (column.isComputed() || table.identityOf(column).isPresent()) {
      return row -> null;
    }
    boolean needsValue =
        !column.nullable() && column.defaultValue().isEmpty() && column.generator().isEmpty();
    Object omitted =
        altering && needsValue
            ? new ColumnConversion(column, schemas.context().session()).implicitDefault()
            : ColumnValue.DEFAULT;
    return row -> omitted;
  }
}
