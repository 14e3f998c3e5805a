package io.arrowraft.coprocessor.plan;

import io.arrowraft.function.registry.LibraryFunction;
import io.arrowraft.function.text.CollationFunctions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.table.ColumnSource;
import io.arrowraft.table.DataType;
import io.arrowraft.table.collation.Collation;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Formats a plan for EXPLAIN and logs, with one step per line and the last step first. */
public final class PlanPrinter {
  private static final int LITERALS_SHOWN = 8;
  private static final int BYTES_SHOWN = 32;

  private PlanPrinter() {}

  /** The names of the input columns, and whether literals are shown. */
  private record Scope(List<String> columns, boolean showsLiterals) {}

  public static String print(Plan plan) {
    return print(plan, true);
  }

  /** Formats a plan with {@code ?} for each literal, for users who may not see the data. */
  public static String printWithoutLiterals(Plan plan) {
    return print(plan, false);
  }

  private static String print(Plan plan, boolean showsLiterals) {
    List<String> names =
        plan.scan().columns().stream()
            .map(column -> "#" + column.columnId() + column.path())
            .toList();
    List<String> lines = new ArrayList<>();
    lines.add(line(plan.scan()));
    List<DataType> columns = plan.scan().types();
    for (PlanStep step : plan.steps()) {
      lines.add(line(step, new Scope(names, showsLiterals)));
      columns = step.columns(columns);
      if (step instanceof PlanStep.Projection
          || step instanceof PlanStep.HashJoin
          || step instanceof PlanStep.PartialAggregation) {
        names = IntStream.range(0, columns.size()).mapToObj(Plan::columnName).toList();
      }
    }
    StringBuilder text = new StringBuilder();
    for (int i = lines.size() - 1; i >= 0; i--) {
      text.append("  ".repeat(lines.size() - 1 - i)).append(lines.get(i)).append('\n');
    }
    return text.toString();
  }

  private static String line(TableScan scan) {
    return (scan.indexId().isPresent()
            ? "IndexScan index=" + scan.indexId().getAsLong()
            : "TableScan")
        + " table="
        + scan.tableId()
        + " columns="
        + scan.columns().stream().map(PlanPrinter::column).toList()
        + (scan.descending() ? " descending" : "");
  }

  private static String line(PlanStep step, Scope names) {
    if (step instanceof PlanStep.Selection selection) {
      return "Selection " + join(selection.conditions(), names, " AND ");
    }
    if (step instanceof PlanStep.Projection projection) {
      return "Projection " + join(projection.expressions(), names, ", ");
    }
    if (step instanceof PlanStep.PartialAggregation aggregation) {
      String calls =
          aggregation.aggregates().stream()
              .map(each -> print(each, names))
              .collect(Collectors.joining(", "));
      return "PartialAggregation"
          + (aggregation.groupBy().isEmpty()
              ? ""
              : " by " + join(aggregation.groupBy(), names, ", "))
          + (calls.isEmpty() ? "" : ": " + calls);
    }
    if (step instanceof PlanStep.HashJoin join) {
      return "HashJoin "
          + join.type()
          + " on "
          + join.probeKeys().stream().map(names.columns()::get).toList()
          + join.residual().map(condition -> " AND " + print(condition, names)).orElse("");
    }
    if (step instanceof PlanStep.TopN topN) {
      return "TopN "
          + topN.count()
          + " by "
          + topN.keys().stream().map(key -> print(key, names)).collect(Collectors.joining(", "));
    }
    if (step instanceof PlanStep.PartitionTopN topN) {
      return "PartitionTopN " + print(topN, names);
    }
    return "Limit " + ((PlanStep.Limit) step).count();
  }

  private static String column(ScanColumn column) {
    String source =
        column.source() instanceof ColumnSource.Handle
            ? " handle"
            : column.source() instanceof ColumnSource.HandlePart part
                ? " key part " + part.position()
                : "";
    String stored = column.unsigned() ? " unsigned" : "";
    return "#" + column.columnId() + column.path() + " " + column.type().sql() + stored + source;
  }

  private static String join(List<Expression> expressions, Scope names, String separator) {
    return expressions.stream()
        .map(each -> print(each, names))
        .collect(Collectors.joining(separator));
  }

  /**
   * Formats an aggregate.
   *
   * @param names the names of the input columns
   */
  public static String print(AggregateCall aggregate, List<String> names) {
    AggregateCall readable =
        new AggregateCall(
            aggregate.function(),
            aggregate.argument().map(PlanPrinter::withReadableSortKeys),
            aggregate.ordering(),
            aggregate.type());
    return print(readable, new Scope(names, true));
  }

  private static String print(AggregateCall aggregate, Scope names) {
    String symbol = aggregate.function().symbol();
    return aggregate.inputs().isEmpty()
        ? symbol
        : aggregate.inputs().stream()
            .map(input -> print(input, names))
            .collect(Collectors.joining(", ", symbol + "(", ")"));
  }

  /**
   * Formats the condition that a step applies to the ranks of rows.
   *
   * @param names the names of the input columns
   */
  public static String print(PlanStep.PartitionTopN topN, List<String> names) {
    return print(topN, new Scope(names, true));
  }

  private static String print(PlanStep.PartitionTopN topN, Scope names) {
    String partition =
        topN.partitionBy().isEmpty()
            ? ""
            : "PARTITION BY " + join(topN.partitionBy(), names, ", ") + " ";
    String order =
        topN.orderBy().stream().map(key -> print(key, names)).collect(Collectors.joining(", "));
    return topN.function()
        + "() OVER ("
        + partition
        + "ORDER BY "
        + order
        + ") <= "
        + topN.rankMax();
  }

  private static String print(SortKey key, Scope names) {
    return print(key.expression(), names)
        + (key.descending() ? " DESC" : " ASC")
        + (key.nullsFirst() ? " NULLS FIRST" : " NULLS LAST");
  }

  /** Formats an expression, naming its columns by index. */
  public static String print(Expression expression) {
    return print(expression, List.of());
  }

  /**
   * Formats an expression.
   *
   * @param names the names of the input columns; a column without a name is shown by its index
   */
  public static String print(Expression expression, List<String> names) {
    return print(withReadableSortKeys(expression), new Scope(names, true));
  }

  /**
   * Shows the constant of {@code city COLLATE c = 'oslo'} as a string, although the plan has its
   * sort key.
   */
  private static Expression withReadableSortKeys(Expression expression) {
    if (!(expression instanceof Expression.Call call)) {
      return expression;
    }
    Optional<Collation> collation =
        call.function().isComparison() || call.function() == ScalarFunction.IN
            ? call.arguments().stream()
                .flatMap(operand -> collationOf(operand).stream())
                .findFirst()
            : Optional.empty();
    List<Expression> arguments =
        call.arguments().stream()
            .map(
                operand ->
                    collation
                        .flatMap(used -> decoded(operand, used))
                        .orElseGet(() -> withReadableSortKeys(operand)))
            .toList();
    return new Expression.Call(call.function(), arguments, call.type());
  }

  private static Optional<Collation> collationOf(Expression operand) {
    return operand instanceof Expression.Call call
            && call.calls(CollationFunctions.SORT_KEY)
            && call.arguments().get(1) instanceof Expression.Literal name
        ? name.value().flatMap(value -> Collation.named((String) value))
        : Optional.empty();
  }

  private static Optional<Expression> decoded(Expression operand, Collation collation) {
    return operand instanceof Expression.Literal literal
            && literal.value().orElse(null) instanceof Bytes key
        ? collation
            .asciiWithSortKey(key.toByteArray())
            .map(text -> Expression.Literal.of(DataType.STRING, text))
        : Optional.empty();
  }

  private static String print(Expression expression, Scope names) {
    if (expression instanceof Expression.ColumnReference column) {
      return column.index() < names.columns().size()
          ? names.columns().get(column.index())
          : Plan.columnName(column.index());
    }
    if (expression instanceof Expression.PathReference reference) {
      return reference.name();
    }
    if (expression instanceof Expression.Literal literal) {
      return names.showsLiterals()
          ? literal.value().map(value -> literal(literal.type(), value)).orElse("NULL")
          : "?";
    }
    return call((Expression.Call) expression, names);
  }

  private static String literal(DataType type, Object value) {
    return switch (type.kind()) {
      case STRING, JSON -> "'" + ((String) value).replace("'", "''") + "'";
      case BINARY -> binary((Bytes) value);
      case DATE -> "DATE '" + LocalDate.ofEpochDay((Long) value) + "'";
      case TIMESTAMP, TIMESTAMP_NTZ ->
          type.sql() + " '" + Instant.EPOCH.plus((Long) value, ChronoUnit.MICROS) + "'";
      case DECIMAL -> ((BigDecimal) value).toPlainString();
      default -> value.toString();
    };
  }

  private static String binary(Bytes value) {
    return value.length() > BYTES_SHOWN ? "<" + value.length() + " bytes>" : "X'" + value + "'";
  }

  private static String call(Expression.Call call, Scope names) {
    List<Expression> arguments = call.arguments();
    String symbol = call.function().symbol();
    return switch (call.isOperator() ? call.operator().notation() : ScalarFunction.Notation.CALL) {
      case INFIX -> "(" + join(arguments, names, " " + symbol + " ") + ")";
      case PREFIX -> symbol + print(arguments.get(0), names);
      case SUFFIX -> print(arguments.get(0), names) + " " + symbol;
      case CALL -> functionCall(call, names);
      case CAST -> "CAST(" + print(arguments.get(0), names) + " AS " + call.type().sql() + ")";
      case IN -> in(arguments, names);
      case KEY_SET -> print(arguments.get(0), names) + " IN (" + KeySet.of(call) + ")";
      case CASE -> caseWhen(arguments, names);
    };
  }

  /** The validator also prints invalid calls, which match no function of the library. */
  private static String functionCall(Expression.Call call, Scope names) {
    List<String> arguments = call.arguments().stream().map(each -> print(each, names)).toList();
    Optional<LibraryFunction> function =
        call.function() instanceof LibraryCallee callee
            ? callee.resolve(call.arguments(), call.type())
            : Optional.empty();
    return function
        .map(found -> found.toSql(arguments))
        .orElseGet(() -> call.function().symbol() + "(" + String.join(", ", arguments) + ")");
  }

  private static String in(List<Expression> arguments, Scope names) {
    List<Expression> values = arguments.subList(1, arguments.size());
    String more = values.size() > LITERALS_SHOWN ? ", ... " + values.size() + " values" : "";
    return print(arguments.get(0), names)
        + " IN ("
        + join(values.subList(0, Math.min(values.size(), LITERALS_SHOWN)), names, ", ")
        + more
        + ")";
  }

  private static String caseWhen(List<Expression> arguments, Scope names) {
    StringBuilder text = new StringBuilder("CASE");
    int i = 0;
    for (; i + 1 < arguments.size(); i += 2) {
      text.append(" WHEN ").append(print(arguments.get(i), names));
      text.append(" THEN ").append(print(arguments.get(i + 1), names));
    }
    if (i < arguments.size()) {
      text.append(" ELSE ").append(print(arguments.get(i), names));
    }
    return text.append(" END").toString();
  }
}
