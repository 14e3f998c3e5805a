package io.arrowraft.sql.replicate.schema;

import io.arrowraft.sql.catalog.type.DeclaredType;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.Token;
import io.arrowraft.table.Column;
import io.arrowraft.table.DataType;
import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Decides whether an alteration in the binlog has the same effect in the SQL server as it had in
 * the source.
 *
 * @param strict whether the source would have rejected values that do not fit
 */
record Alteration(SourceTable before, Clause statement, boolean strict) {

  /**
   * The server and the session decide how a fraction is rounded, and how an offset is converted.
   */
  private static final Pattern FRACTION_OR_OFFSET =
      Pattern.compile(".*:\\d\\d(\\.0*[1-9]|[.\\d]*[+-]).*");

  private static final Pattern GENERATED_NAME = Pattern.compile("(?i).*_(ibfk|chk)_\\d+");

  /** MariaDB's default collation for utf8mb4 is MySQL's for utf8mb3. */
  SqlText withDefaultsOfMariaDb() {
    StringJoiner sql = new StringJoiner(" ");
    for (int i = 0; i < statement.tokens().size(); i++) {
      boolean replaced =
          statement.token(i).text().equalsIgnoreCase(Clause.UTF8)
              && List.of("CHARSET", "SET", "=").contains(statement.token(i - 1).keyword());
      sql.add(replaced ? "utf8mb3" : statement.sql(statement.token(i)));
    }
    return SqlText.parse(sql.toString(), Dialect.MYSQL, statement.text().options());
  }

  /** Returns whether the existing rows get values that depend on the source's session or clock. */
  boolean hasUnknownValues(Column column) {
    boolean zoned = column.type().kind() == DataType.Kind.TIMESTAMP;
    Column old = before.schema().columnById(column.id()).orElse(null);
    if (old == null) {

      return column.hasDefaultExpression()
          || (column.originDefault().isPresent() && (zoned || !hasPlainDefault(column)));
    }
    boolean redefined =
        !DeclaredType.of(old).equals(DeclaredType.of(column))
            || !old.declared().equals(column.declared())
            || old.nullable() != column.nullable();
    return redefined && (zoned || !strict || before.isInput(column.id()));
  }

  private boolean hasPlainDefault(Column column) {
    return IntStream.range(0, statement.tokens().size())
        .noneMatch(
            i -> {
              Token token = statement.token(i);
              return switch (token.kind()) {
                case STRING -> FRACTION_OR_OFFSET.matcher(token.text()).matches();
                // The source reads bytes in the column's character set.
                case BINARY -> column.type().kind() == DataType.Kind.STRING;
                default ->
                    token.is("DEFAULT")
                        && (statement.token(i + 1).is("(") || statement.token(i + 2).is("("));
              };
            });
  }

  /**
   * Fails if the new definition of the table may differ from the source's.
   *
   * @param rewrites whether the ids of the columns may have changed
   */
  void requireCertain(boolean rewrites) {
    boolean oneCharacterSet =
        Stream.concat(statement.characterSets().stream(), before.characterSets().values().stream())
            .allMatch(before.characterSet()::equals);
    long generatedNames =
        before.schema().constraints().stream()
            .filter(each -> GENERATED_NAME.matcher(each.name()).matches())
            .count();
    if (before.hiddenColumns() || (rewrites && !before.hiddenInputs().isEmpty())) {
      throw new TableException("it has an index on a hash, or an expression that is omitted");
    } else if (!oneCharacterSet
        && (rewrites
            || !statement.characterSets().isEmpty()
            || statement.has("MODIFY", "CHANGE"))) {
      throw new TableException("the statement may change a character set");
    } else if (generatedNames > 1
        && statement.tokens().stream()
            .anyMatch(token -> GENERATED_NAME.matcher(token.text()).matches())) {
      // The source renames them with their table, and does not reuse their numbers.
      throw new TableException("the generated name of a constraint is ambiguous");
    }
  }
}
