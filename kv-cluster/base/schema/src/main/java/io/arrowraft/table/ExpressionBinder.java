package io.arrowraft.table;

import io.arrowraft.table.RowExpression.Call;
import io.arrowraft.table.RowExpression.Conversion;
import io.arrowraft.table.RowExpression.InTimeZone;
import io.arrowraft.table.RowExpression.Name;
import io.arrowraft.table.RowExpression.Reference;
import io.arrowraft.table.error.SchemaException;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Converts expressions to the form that a schema stores: columns are referenced by ID, all
 * arguments have the types of their parameters, and a time zone is present only if it is needed.
 */
public record ExpressionBinder(List<Column> columns) {
  /** Limits the recursion of all code that walks a stored expression. */
  public static final int DEPTH_MAX = 128;

  /**
   * Binds an expression and converts its result to the type of a column.
   *
   * @throws SchemaException if a name is unknown or the types do not match
   */
  public RowExpression bind(RowExpression expression, DataType declared) {
    DataType type = ExpressionTypes.ofDeclared(declared);
    // One level remains for the time zone, and one for the conversion of the result.
    RowExpression bound =
        bind(expression instanceof InTimeZone zoned ? zoned.operand() : expression, 2);
    if (!bound.isOfMySql() && !ExpressionTypes.canAssign(ExpressionTypes.of(bound), type)) {
      throw new SchemaException(
          "The expression %s has type %s, but %s is required."
              .formatted(ExpressionSql.of(bound, columns), ExpressionTypes.of(bound), type));
    }
    RowExpression converted = converted(bound, type);
    RowExpression result = bound.isOfMySql() ? bound : converted;
    if (expression instanceof InTimeZone zoned
        && !zoned.zone().normalized().equals(ZoneOffset.UTC)
        && converted.nodes().anyMatch(ExpressionTypes::needsTimeZone)) {
      result = new InTimeZone(result, zoned.zone());
    }
    requireDepth(depthOf(result));
    return result;
  }

  /** Binds a subexpression that is {@code depth} levels below the root. */
  RowExpression bind(RowExpression expression, int depth) {
    requireDepth(depth);
    if (expression instanceof Name name) {
      return resolve(name.path())
          .orElseThrow(
              () ->
                  new SchemaException(
                      "Unknown column %s. The columns are %s."
                          .formatted(
                              String.join(".", name.path()),
                              columns.stream().map(Column::name).toList())));
    }
    if (expression instanceof Conversion cast) {
      RowExpression operand = bind(cast.operand(), depth + 1);
      DataType from = ExpressionTypes.of(operand);
      if (!ExpressionTypes.canCast(from, cast.type())
          && !(cast.implicit() && ExpressionTypes.canAssign(from, cast.type()))) {
        throw new SchemaException(
            "A stored expression cannot cast %s from %s to %s."
                .formatted(
                    ExpressionSql.of(operand, columns), ExpressionTypes.of(operand), cast.type()));
      }
      return new Conversion(operand, cast.type(), cast.implicit());
    }
    if (expression instanceof Call given) {
      Call call =
          new Call(
              given.operator(),
              padded(
                  given.operator(),
                  given.arguments().stream().map(each -> bind(each, depth + 1)).toList()));
      List<DataType> parameters = ExpressionTypes.signature(call).parameters();

      return new Call(
          call.operator(),
          IntStream.range(0, parameters.size())
              .mapToObj(i -> converted(call.arguments().get(i), parameters.get(i)))
              .toList(),
          given.resultType());
    }
    if (expression instanceof InTimeZone) {
      throw new SchemaException("A time zone applies to a whole expression. Set it last.");
    }
    RowExpression bound = expression.mapOperands(operand -> bind(operand, depth + 1));
    if (bound instanceof RowExpression.FunctionCall call) {
      ExpressionTypes.requireKnownCollations(
          call.name(), call.arguments().stream().map(ExpressionTypes::of).toList());
    }
    return bound;
  }

  /** Pads the constants with which a CHAR column is compared, because its values are padded. */
  private List<RowExpression> padded(RowOperator operator, List<RowExpression> arguments) {
    int length = 0;
    for (RowExpression argument : arguments) {
      if (operator.isComparison()
          && argument instanceof Reference reference
          && target(reference).map(Target::declared).orElse(null) instanceof TextType text
          && text.padded()) {
        length = text.length().orElseThrow();
      }
    }
    List<RowExpression> padded = new ArrayList<>();
    for (RowExpression argument : arguments) {
      padded.add(
          length > 0
                  && argument instanceof RowExpression.Constant constant
                  && constant.value().orElse(null) instanceof String text
              ? RowExpression.value(
                  text + " ".repeat(Math.max(0, length - text.codePointCount(0, text.length()))))
              : argument);
    }
    return padded;
  }

  /** Removes the conversion to the column's type from a stored expression. */
  public static RowExpression withoutResultConversion(RowExpression stored) {
    if (stored instanceof InTimeZone zoned) {
      return new InTimeZone(withoutResultConversion(zoned.operand()), zoned.zone());
    }
    return stored instanceof Conversion cast && cast.implicit() ? cast.operand() : stored;
  }

  private static int depthOf(RowExpression expression) {
    return 1 + expression.operands().stream().mapToInt(ExpressionBinder::depthOf).max().orElse(0);
  }

  public static void requireDepth(int depth) {
    if (depth > DEPTH_MAX) {
      throw new SchemaException(
          "An expression may be nested at most "
              + DEPTH_MAX
              + " levels deep. Use IN, or several constraints.");
    }
  }

  private static RowExpression converted(RowExpression value, DataType type) {
    return ExpressionTypes.of(value).equals(type) ? value : new Conversion(value, type, true);
  }

  private Optional<Reference> resolve(List<String> path) {
    Optional<Column> column =
        columns.stream().filter(each -> each.name().equalsIgnoreCase(path.get(0))).findFirst();
    if (column.isEmpty()) {
      return Optional.empty();
    }
    DataType type = column.get().declared();
    List<Integer> ids = new ArrayList<>();
    for (String part : path.subList(1, path.size())) {
      if (!(type instanceof DataType.StructType struct) || struct.field(part).isEmpty()) {
        return Optional.empty();
      }
      DataType.Field field = struct.field(part).orElseThrow();
      ids.add(field.id());
      type = field.type();
    }
    return Optional.of(new Reference(column.get().id(), ids, ExpressionTypes.ofDeclared(type)));
  }

  /** Returns whether a column or field has the name and type of one in another table. */
  public boolean hasEquivalentOf(Reference reference, ExpressionBinder other) {
    return other
        .target(reference)
        .flatMap(target -> resolve(target.names()))
        .filter(own -> ExpressionTypes.isSame(own.type(), reference.type()))
        .isPresent();
  }

  /**
   * The column or field that a reference denotes.
   *
   * @param names the name of the column, followed by those of the fields
   * @param positions the position of the column, followed by those of the fields
   */
  public record Target(List<String> names, List<Integer> positions, DataType declared) {}

  /** Looks up a reference. Returns empty if its column or field does not exist. */
  public Optional<Target> target(Reference reference) {
    int position = columns.stream().map(Column::id).toList().indexOf(reference.columnId());
    if (position < 0) {
      return Optional.empty();
    }
    List<String> names = new ArrayList<>(List.of(columns.get(position).name()));
    List<Integer> positions = new ArrayList<>(List.of(position));
    DataType type = columns.get(position).declared();
    for (int id : reference.fieldIds()) {
      if (!(type instanceof DataType.StructType struct) || struct.fieldById(id).isEmpty()) {
        return Optional.empty();
      }
      DataType.Field field = struct.fieldById(id).orElseThrow();
      names.add(field.name());
      positions.add(struct.fields().indexOf(field));
      type = field.type();
    }
    return Optional.of(new Target(names, positions, type));
  }

  /** Returns a stored expression with column names instead of IDs, for use in another table. */
  public RowExpression unbind(RowExpression expression) {
    return expression instanceof Reference reference
        ? new Name(target(reference).orElseThrow().names())
        : expression.mapOperands(this::unbind);
  }
}
