package io.arrowraft.function.stored;

import io.arrowraft.function.value.CanonicalValues;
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
import io.arrowraft.table.change.OnlineAlteration;
import io.arrowraft.table.error.SchemaException;
import io.arrowraft.table.error.ValueException;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The compiled defaults, generated columns and CHECK constraints of one schema version. Rows are
 * arrays of canonical values for the columns of {@link TableSchema#asWritten}.
 */
public final class RowRules {

  private final List<Column> columns;

  /** The defaults and generation expressions, by the position of their column. */
  private final Map<Integer, Rule> formulas = new HashMap<>();

  private final List<Integer> dependentDefaults;
  private final List<Integer> computed;
  private final List<Integer> touched;
  private final List<Rule> checks;

  /** An expression, and the constraint or column that errors name. */
  private record Rule(String owner, RowExpression stored, CompiledExpression compiled) {}

  /**
   * Compiles the expressions of a schema.
   *
   * @throws SchemaException if the library cannot evaluate one of them
   */
  public RowRules(TableSchema schema) {
    columns = schema.asWritten().columns();
    for (int i = 0; i < columns.size(); i++) {
      Column column = columns.get(i);
      Optional<RowExpression> formula = column.generator().flatMap(ColumnGenerator::formula);
      if (formula.isPresent()) {
        formulas.put(
            i,
            new Rule(
                "column " + column.name(),
                formula.get(),
                CompiledExpression.assignedTo(column, formula.get(), columns)));
      }
    }
    computed = inDeclarationOrder(i -> columns.get(i).isComputed());
    dependentDefaults =
        inDeclarationOrder(
            i -> columns.get(i).hasDefaultExpression() && formula(i).stored().readsColumns());
    for (int position : dependentDefaults) {
      if (inputs(position).stream()
          .anyMatch(input -> schema.identityOf(columns.get(input)).isPresent())) {
        throw new SchemaException(
            "The default of %s cannot refer to an auto-increment column."
                .formatted(formula(position).owner()));
      }
    }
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

  private List<Integer> inDeclarationOrder(IntPredicate selected) {
    return IntStream.range(0, columns.size())
        .filter(selected)
        .boxed()
        .sorted(Comparator.comparingLong(i -> columns.get(i).id()))
        .toList();
  }

  private Rule formula(int position) {
    return Objects.requireNonNull(formulas.get(position));
  }

  private Rule rule(String owner, RowExpression stored) {
    return new Rule(owner, stored, CompiledExpression.of(stored, columns));
  }

  /** Returns the positions of the generated columns, in the order in which to compute them. */
  public List<Integer> computed() {
    return computed;
  }

  /**
   * Returns the positions of the defaults that read other columns, in the order in which to apply
   * them.
   */
  public List<Integer> dependentDefaults() {
    return dependentDefaults;
  }

  /** Returns the positions of the columns that a default or a generated column uses. */
  public List<Integer> inputs(int position) {
    ExpressionBinder binder = new ExpressionBinder(columns);
    return formula(position)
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
  public @Nullable Object evaluate(int position, Object[] row, @Nullable WriteContext context) {
    if (context == null) {
      return evaluate(formula(position), row, null);
    }
    Instant now = truncatedFor(columns.get(position), context.now());
    return evaluate(formula(position), row, new WriteContext(now, context.uuids(), context.zone()));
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
            check.owner().startsWith("constraint " + OnlineAlteration.NOT_NULL_PREFIX)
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
   * expression. Returns the column unchanged if it has no such default, or if the default is random
   * or reads a column.
   */
  public static Column withValueForExistingRows(Column added, Instant now) {
    Optional<RowExpression> formula = added.generator().flatMap(ColumnGenerator::formula);
    if (!added.hasDefaultExpression()
        || formula.orElseThrow().readsColumns()
        || formula.orElseThrow().nodes().anyMatch(RowExpression.uuid()::equals)) {
      return added;
    }
    RowExpression stored =
        new ExpressionBinder(List.of()).bind(formula.orElseThrow(), added.declared());
    Optional<Object> value =
        Optional.ofNullable(
            CompiledExpression.assignedTo(added, stored, List.of())
                .evaluate(new Object[0], new WriteContext(truncatedFor(added, now), null)));
    return added.withDefault(value).withOriginDefault(value);
  }

  /** Removes the fractional digits that the MySQL type of a column lacks. */
  private static Instant truncatedFor(Column column, Instant time) {
    return column
        .mysqlType()
        .filter(type -> type.name().equals("datetime") || type.name().equals("timestamp"))
        .map(MySqlType::fractionDigits)
        .map(digits -> time.minusNanos(time.getNano() % (long) StrictMath.pow(10, 9 - digits)))
        .orElse(time);
  }

  /** Describes the expression of a generated column and its inputs, for an error message. */
  public String describe(int position, Object[] row) {
    return describe(formula(position), row);
  }

  private @Nullable Object evaluate(Rule rule, Object[] row, @Nullable WriteContext context) {
    try {
      return rule.compiled().evaluate(row, context);
    } catch (ValueException failure) {
      String reason = String.valueOf(failure.getMessage());
      throw new ValueException(
          "Cannot evaluate "
              + describe(rule, row)
              + ": "
              + reason
              + (reason.endsWith(".") ? "" : "."),
          failure.getCause());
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
                        + CanonicalValues.abbreviated(
                            CompiledExpression.of(input, columns).evaluate(row, null)))
            .collect(Collectors.joining(", "));
    return rule.owner()
        + " ("
        + ExpressionSql.of(rule.stored(), columns)
        + ")"
        + (inputs.isEmpty() ? "" : " with " + inputs);
  }
}
