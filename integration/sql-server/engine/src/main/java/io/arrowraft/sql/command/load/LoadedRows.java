package io.arrowraft.sql.command.load;

import io.arrowraft.sql.bind.dml.InsertPlanner;
import io.arrowraft.sql.catalog.SqlTable;
import io.arrowraft.sql.catalog.metadata.CatalogReader;
import io.arrowraft.sql.catalog.metadata.SqlQuoting;
import io.arrowraft.sql.catalog.type.DeclaredType;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.execute.PlannedStatements;
import io.arrowraft.sql.expression.value.SqlValue;
import io.arrowraft.sql.parser.text.NameReference;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.StatementTraits;
import io.arrowraft.sql.parser.tree.command.LoadDataStatement;
import io.arrowraft.sql.parser.tree.command.LoadDataStatement.Target;
import io.arrowraft.sql.result.UpdateResult;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.table.Column;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.unsafe.types.UTF8String;

/**
 * Inserts records in batches. For example, {@code (a, @x) SET b = @x + 1} becomes {@code INSERT
 * IGNORE INTO t (a, b) VALUES (?, ? + 1), ...}. As in MySQL, {@code LOCAL} implies {@code IGNORE}.
 */
final class LoadedRows {
  private static final int BATCH_VALUES = 8192;
  private static final long BATCH_BYTES = 1 << 20;

  /**
   * A piece of the text of a row.
   *
   * @param field the position of the field that takes its place, or -1
   * @param text if there is a field, the text for a record that lacks it
   */
  private record Piece(String text, int field, boolean binary) {
    Piece(String text) {
      this(text, -1, false);
    }
  }

  private final LoadDataStatement load;
  private final Charset charset;
  private final PlannedStatements planned;
  private final StatementContext context;
  private final List<Target> targets;
  private final String head;
  private final List<Piece> pieces = new ArrayList<>();
  private final List<String> rows = new ArrayList<>();
  private final List<SqlValue> arguments = new ArrayList<>();

  /** The size of the assigned expressions, which each row repeats. */
  private int assignedTokens;

  private long bytes;
  private long flushed;
  private UpdateResult total = UpdateResult.NONE;

  /** Checks the privileges, the columns and the assignments. */
  LoadedRows(
      LoadDataStatement load,
      Charset charset,
      PlannedStatements planned,
      StatementContext context) {
    this.load = load;
    this.charset = charset;
    this.planned = planned;
    this.context = context;
    CatalogReader catalog = new CatalogReader(context);
    TableName name = catalog.resolve(load.table().parts());
    context.session().user().require(Privilege.INSERT, name.namespace(), name.name());
    TableSchema table = catalog.existingTable(name);
    this.targets =
        !load.targets().isEmpty()
            ? load.targets()
            : table.columns().stream()
                .<Target>map(column -> new Target.Column(column.name()))
                .toList();
    this.head =
        "%s INTO %s (%s) VALUES "
            .formatted(
                load.onDuplicate() == LoadDataStatement.OnDuplicate.REPLACE
                    ? "REPLACE"
                    : "INSERT IGNORE",
                load.table().parts().stream()
                    .map(SqlQuoting::identifier)
                    .collect(Collectors.joining(".")),
                layOut(table));
    planned
        .planner()
        .describe(statement(List.of(row(Collections.nCopies(targets.size(), null)))), context);
    arguments.clear();
  }

  /** Fills {@link #pieces}, and returns the list of their columns. */
  private String layOut(TableSchema table) {
    StringJoiner columns = new StringJoiner(", ");
    // The fields that only the assignments read: variables, and the columns that they overwrite.
    Map<String, Integer> inputs = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    for (int i = 0; i < targets.size(); i++) {
      Target target = targets.get(i);
      if (target instanceof Target.Variable
          || load.assignments().stream()
              .anyMatch(each -> each.column().equalsIgnoreCase(target.name()))) {
        inputs.put(target.name(), i);
      } else {
        Column column = table.columns().get(InsertPlanner.position(table, target.name()));
        begin(column.name(), columns);
        pieces.add(
            new Piece(
                withoutField(table, column),
                column.isComputed() ? -1 : i,
                SqlTable.valueTypeOf(column).equals(DataTypes.BinaryType)));
      }
    }
    for (LoadDataStatement.Assignment assignment : load.assignments()) {
      begin(assignment.column(), columns);
      addValue(assignment.value().text(), inputs);
    }
    return columns.toString();
  }

  /**
   * MySQL clears the default of a column that has no field: NULL stays, and a value becomes zero.
   */
  private static String withoutField(TableSchema table, Column column) {
    DeclaredType type = DeclaredType.of(column);
    if (column.isComputed() || table.identityOf(column).isPresent()) {
      return "DEFAULT";
    } else if (column.nullable()
        && (column.defaultValue().isEmpty() || column.hasDefaultExpression())) {
      return "NULL";
    } else if (type.name().equals("timestamp") && !column.nullable()) {
      return "NOW(" + type.timePrecision() + ")";
    }
    return type.length() != null
        ? "''"
        : type.name().equals("json") ? "'null'" : type.sparkType().isPresent() ? "0" : "DEFAULT";
  }

  private void begin(String column, StringJoiner columns) {
    pieces.add(new Piece(pieces.isEmpty() ? "" : ","));
    columns.add(SqlQuoting.identifier(column));
  }

  /** Splits an assigned expression at the names that stand for fields. */
  private void addValue(SqlText value, Map<String, Integer> inputs) {
    int copied = 0;
    for (NameReference reference : NameReference.findAll(value)) {
      if (reference.called() || !inputs.containsKey(reference.name())) {
        continue;
      }
      if (reference.form() != NameReference.Form.VARIABLE
          && StatementTraits.hasSubqueryOrQualifiedName(value)) {
        throw SqlError.UNSUPPORTED.exception(
            "Column '%s' is loaded, assigned, and read by a subquery or a qualified name. Load its field into a variable.",
            reference.name());
      }
      pieces.add(new Piece(value.source().substring(copied, reference.start())));
      pieces.add(new Piece("NULL", inputs.get(reference.name()), /* binary= */ false));
      copied = reference.end();
    }
    pieces.add(new Piece(value.source().substring(copied)));
    assignedTokens += value.tokenCount();
  }

  UpdateResult insertAll(RecordReader records) {
    for (List<byte[]> fields; (fields = records.next(targets.size() + 1)) != null; ) {
      rows.add(row(fields));
      if (fields.size() < targets.size()) {
        context
            .session()
            .warn(
                SqlError.TOO_FEW_FIELDS,
                "Row %d doesn't contain data for all columns".formatted(flushed + rows.size()));
      } else if (fields.size() > targets.size()
          && !Arrays.equals(fields.get(targets.size()), new byte[0])) {
        context
            .session()
            .warn(
                SqlError.TOO_MANY_FIELDS,
                "Row %d was truncated; it contained more data than there were input columns"
                    .formatted(flushed + rows.size()));
      }
      if (rows.size() * (pieces.size() + assignedTokens + 1) > BATCH_VALUES
          || bytes > BATCH_BYTES) {
        flush();
      }
    }
    flush();
    return total;
  }

  /** Returns the text of a row, and adds its arguments. */
  private String row(List<byte[]> fields) {
    StringJoiner text = new StringJoiner(" ", "(", ")");
    for (Piece piece : pieces) {
      if (piece.field() < 0 || piece.field() >= fields.size()) {
        text.add(piece.text());
      } else {
        text.add("?");
        arguments.add(value(fields.get(piece.field()), piece.binary()));
      }
    }
    return text.toString();
  }

  /** Bytes that are not valid text stay binary, so that the column's conversion handles them. */
  private SqlValue value(byte[] field, boolean binary) {
    if (field == null) {
      return SqlValue.NULL;
    }
    bytes += field.length;
    if (!binary && !charset.equals(StandardCharsets.UTF_8)) {
      return SqlValue.of(new String(field, charset));
    }
    UTF8String text = UTF8String.fromBytes(field);
    return binary || !text.isValid()
        ? new SqlValue(field, DataTypes.BinaryType)
        : new SqlValue(text, DataTypes.StringType);
  }

  private SqlText statement(List<String> values) {
    return context.session().parse(head + String.join(",", values));
  }

  private void flush() {
    if (rows.isEmpty()) {
      return;
    }
    UpdateResult batch;
    try {
      batch = (UpdateResult) planned.execute(statement(rows), arguments, context);
    } catch (SqlException failure) {
      throw flushed == 0 || !failure.getMessage().contains("(row ")
          ? failure
          : new SqlException(
              failure.error(),
              failure.getMessage() + ", counted after the first " + flushed + " rows",
              failure);
    }
    context.releaseBuffers();
    total =
        new UpdateResult(
            total.affectedRows() + batch.affectedRows(),
            total.matchedRows() + batch.matchedRows(),
            total.generatedKey() != 0 ? total.generatedKey() : batch.generatedKey());
    flushed += rows.size();
    rows.clear();
    arguments.clear();
    bytes = 0;
  }
}
