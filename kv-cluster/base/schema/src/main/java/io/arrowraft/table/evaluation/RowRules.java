package io.arrowraft.table.evaluation;

import io.arrowraft.table.Column;
import io.arrowraft.table.ColumnGenerator;
import io.arrowraft.table.ExpressionBinder;
import io.arrowraft.table.ExpressionSql;
import io.arrowraft.table.MySqlType;
import io.arrowraft.table.NestedValues;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.TableConstraint;
import io.arrowraft.table.TableConstraint.Check;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.error.ValueException;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The compiled defaults, generated columns and CHECK constraints of one schema version. Rows are
 * arrays of canonical values for the columns of {@link TableSchema#asWritten}.
 */
public final class RowRules {
  /** Starts the name of the constraint that rejects NULLs while a column is being made NOT NULL. */
  public static final String NOT_NULL = "NOT NULL on ";

  private static final int SHOWN_CHARACTERS_MAX = 100;

  private final List<Column> columns;

  /** The default or generation expression of each column; null if it has neither. */
  private final Rule[] formulas;

  private final List<Integer> computed;
  private final List<Integer> touched;
  private final List<Rule> checks;

  /** An expression, and the constraint or column that errors name. */
  private record Rule(String owner, RowExpression stored, CompiledExpression compiled) {}

  public RowRules(TableSchema schema) {
    columns = schema.asWritten().columns();
    formulas =
        columns.stream()
            .map(
                column ->
                    column
                        .generator()
                        .flatMap(ColumnGenerator::formula)
                        .map(stored -> rule("column " + column.name(), stored))
                        .orElse(null))
            .toArray(Rule[]::new);
    computed =
        IntStream.range(0, columns.size())
            .filter(i -> columns.get(i).isComputed())
            .boxed()
            .sorted(Comparator.comparingLong(i -> columns.get(i).id()))
            .toList();
    touched =
        IntStream.range(0, schema.columns().size())
            .filter(i -> columns.get(i).onUpdate().isPresent())
            .boxed()
            .toList();
    checks =
        schema.constraints().stream()
            .filter(
                each ->
                    each instanceof Check check
                        && check.enforcement() != TableConstraint.Enforcement.NOT_ENFORCED)
            .map(check -> rule("constraint " + check.name(), ((Check) check).condition()))
            .toList();
  }

  private Rule rule(String owner, RowExpression stored) {
    return new Rule(owner, stored, CompiledExpression.of(stored, columns));
  }

  /** Returns the positions of the generated columns, in the order in which to compute them. */
  public List<Integer> computed() {
    return computed;
  }

  /** Returns the positions of the columns that the expression of a generated column uses. */
  public List<Integer> inputs(int position) {
    ExpressionBinder binder = new ExpressionBinder(columns);
    return formulas[position]
        .stored()
        .nodes()
        .filter(RowExpression.Reference.class::isInstance)
        .map(
            input ->
                binder.target((RowExpression.Reference) input).orElseThrow().positions().get(0))
        .toList();
  }

  /**
   * Evaluates the default or the generation expression of a column that has one.
   *
   * @param context may be null for a generated column
   * @throws ValueException if the evaluation fails
   */
  public Object evaluate(int position, Object[] row, WriteContext context) {
    if (context == null) {
      return evaluate(formulas[position], row, null);
    }
    Instant now = truncatedFor(columns.get(position), context.now());
    return evaluate(
        formulas[position], row, new WriteContext(now, context.uuids(), context.zone()));
  }

  /**
   * Enforces the CHECK constraints, including one that is being added.
   *
   * @throws ValueException if a condition is false or its evaluation fails
   */
  public void check(Object[] row) {
    for (int i = 0; i < checks.size(); i++) {
      Rule check = checks.get(i);
      if (Boolean.FALSE.equals(evaluate(check, row, null))) {
        throw new ValueException(
            check.owner().startsWith("constraint " + NOT_NULL)
                ? ValueException.Reason.NULL_NOT_ALLOWED
                : ValueException.Reason.CHECK_VIOLATED,
            "The row violates " + describe(check, row) + ".");
      }
    }
  }

  /**
   * Applies {@code ON UPDATE} to a row that replaces another, unless the two are equal.
   *
   * @param assigned tests for the columns that the writer has set, even if to their old values
   */
  public void applyOnUpdate(
      Object[] before, Object[] after, IntPredicate assigned, WriteContext context) {
    if (touched.isEmpty() || NestedValues.equal(Arrays.asList(before), Arrays.asList(after))) {
      return;
    }
    for (int at : touched) {
      if (!assigned.test(at) && Objects.equals(before[at], after[at])) {
        Column column = columns.get(at);
        after[at] =
            column.onUpdate().orElseThrow().valueAt(context.now(), context.zone(), column.type());
      }
    }
  }

  /** Returns whether a column has {@code ON UPDATE}. */
  public boolean hasOnUpdate() {
    return !touched.isEmpty();
  }

  /**
   * Returns a column that is being added, with the value that existing rows get from its default
   * expression. Returns the column unchanged if it has no such default, or if the default is
   * random.
   */
  public static Column withValueForExistingRows(Column added, Instant now) {
    Optional<RowExpression> formula = added.generator().flatMap(ColumnGenerator::formula);
    if (!added.hasDefaultExpression()
        || formula.orElseThrow().nodes().anyMatch(RowExpression.uuid()::equals)) {
      return added;
    }
    RowExpression stored =
        new ExpressionBinder(List.of()).bind(formula.orElseThrow(), added.declared());
    Optional<Object> value =
        Optional.ofNullable(
            CompiledExpression.of(stored, List.of())
                .evaluate(new Object[0], new WriteContext(truncatedFor(added, now), null)));
    return added.withDefault(value).withOriginDefault(value);
  }

  /** Removes the fractional digits that the MySQL type of a column lacks. */
  private static Instant truncatedFor(Column column, Instant time) {
    return column
        .mysqlType()
        .filter(type -> type.name().equals("datetime") || type.name().equals("timestamp"))
        .map(MySqlType::fractionDigits)
        .map(digits -> time.minusNanos(time.getNano() % (long) Math.pow(10, 9 - digits)))
        .orElse(time);
  }

  /** Describes the expression of a generated column and its inputs, for an error message. */
  public String describe(int position, Object[] row) {
    return describe(formulas[position], row);
  }

  private Object evaluate(Rule rule, Object[] row, WriteContext context) {
    try {
      return rule.compiled().evaluate(row, context);
    } catch (ValueException failure) {
      throw new ValueException(
          "Cannot evaluate " + describe(rule, row) + ": " + failure.getMessage() + ".", failure);
    }
  }

  private String describe(Rule rule, Object[] row) {
    String inputs =
        rule.stored()
            .nodes()
            .filter(RowExpression.Reference.class::isInstance)
            .distinct()
            .map(
                input ->
                    ExpressionSql.of(input, columns)
                        + " = "
                        + abbreviated(CompiledExpression.of(input, columns).evaluate(row, null)))
            .collect(Collectors.joining(", "));
    return rule.owner()
        + " ("
        + ExpressionSql.of(rule.stored(), columns)
        + ")"
        + (inputs.isEmpty() ? "" : " with " + inputs);
  }

  /** Formats a value for an error message. */
  public static String abbreviated(Object value) {
    if (value == null) {
      return "NULL";
    }
    String text = value instanceof byte[] bytes ? bytes.length + " bytes" : value.toString();
    String shown =
        text.length() > SHOWN_CHARACTERS_MAX
            ? text.substring(0, SHOWN_CHARACTERS_MAX) + "..."
            : text;
    return value instanceof String ? "'" + shown + "'" : shown;
  }
}
