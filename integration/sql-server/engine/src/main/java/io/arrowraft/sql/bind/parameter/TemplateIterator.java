package io.arrowraft.sql.bind.parameter;

import io.arrowraft.function.Text;
import io.arrowraft.function.time.ComparedTimes;
import io.arrowraft.sql.bind.parameter.StatementTemplate.Parameter;
import io.arrowraft.sql.expression.value.ConstantOrigin;
import io.arrowraft.sql.expression.value.SqlValue;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.parser.text.LiftedStatement;
import io.arrowraft.sql.parser.text.LiftedStatement.Position;
import io.arrowraft.sql.parser.text.LiftedStatement.Slot;
import io.arrowraft.sql.parser.text.LiteralValue;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.ValueSource;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.spark.sql.types.AtomicType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.Decimal;
import org.apache.spark.sql.types.DecimalType;
import org.apache.spark.sql.types.NullType;
import org.apache.spark.sql.types.NumericType;
import org.apache.spark.unsafe.types.UTF8String;

/** Builds the templates of one execution of a statement, by giving each parameter a typed value. */
final class TemplateIterator implements Iterator<StatementTemplate>, LiftedStatement.InlineValues {
  private final SqlText text;

  /** Null if the arguments are unknown. */
  private final List<SqlValue> arguments;

  private final Function<String, SqlValue> variables;

  /** The latest value other than NULL of each column in the rows of an {@code INSERT}. */
  private final Map<Integer, Parameter> latestRowValues = new HashMap<>();

  private final Iterator<LiftedStatement> rows;

  TemplateIterator(SqlText text, List<SqlValue> arguments, Function<String, SqlValue> variables) {
    this.text = text;
    this.arguments = arguments;
    this.variables = variables;
    this.rows = LiftedStatement.of(text, this);
  }

  @Override
  public boolean hasNext() {
    return rows.hasNext();
  }

  @Override
  public StatementTemplate next() {
    LiftedStatement lifted = rows.next();
    List<Parameter> parameters = new ArrayList<>(lifted.slots().size());
    boolean dependsOnClock = lifted.keepsString(StatementTemplate::isRelativeDate);
    for (Slot slot : lifted.slots()) {
      Parameter parameter = parameter(slot);
      parameters.add(parameter);
      dependsOnClock |= isRelativeDate(parameter.value());
    }
    return new StatementTemplate(key(lifted, parameters), lifted, parameters, dependsOnClock);
  }

  @Override
  public Optional<String> string(ValueSource source) {
    return valueOf(source).value() instanceof UTF8String string
        ? Optional.of(string.toString())
        : Optional.empty();
  }

  @Override
  public Optional<String> number(ValueSource source) {
    SqlValue value = valueOf(source);
    return value.type() instanceof NumericType
        ? Optional.ofNullable(value.value()).map(Object::toString)
        : Optional.empty();
  }

  private SqlValue valueOf(ValueSource source) {
    if (source instanceof ValueSource.Placeholder placeholder) {
      return arguments == null
          ? SqlValue.ofLiteral(placeholder.example())
          : arguments.get(placeholder.index());
    } else if (source instanceof ValueSource.Variable variable) {
      SqlValue value = variables.apply(variable.name());
      // Spark accepts only an untyped NULL as an operand of every type.
      return value.value() == null && text.dialect() == Dialect.SPARK ? SqlValue.NULL : value;
    }
    return SqlValue.ofLiteral((LiteralValue) source);
  }

  private Parameter parameter(Slot slot) {
    SqlValue value = valueOf(slot.source());
    if (slot.position() == Position.ROW_VALUE) {
      return rowValue(slot, value);
    }
    boolean isStringArgument =
        slot.source() instanceof ValueSource.Placeholder && value.value() instanceof UTF8String;
    boolean decimalOperand =
        slot.arithmeticOperand() && (isStringArgument || value.value() instanceof Decimal);
    return new Parameter(value, slot.position(), decimalOperand, originOf(slot, value));
  }

  /**
   * NULL takes the type and the origin of the column's previous value, so that rows share a plan.
   */
  private Parameter rowValue(Slot slot, SqlValue value) {
    if (value.value() != null) {
      Parameter parameter = rowParameter(widened(value), originOf(slot, value));
      latestRowValues.put(slot.listIndex(), parameter);
      return parameter;
    }
    Parameter latest = latestRowValues.get(slot.listIndex());
    return latest == null
        ? rowParameter(SqlValue.NULL, ConstantOrigin.ORDINARY)
        : rowParameter(latest.value().withoutValue(), latest.origin());
  }

  private static Parameter rowParameter(SqlValue value, ConstantOrigin origin) {
    return new Parameter(value, Position.ROW_VALUE, /* decimalOperand= */ false, origin);
  }

  private static ConstantOrigin originOf(Slot slot, SqlValue value) {
    if (slot.source() instanceof ValueSource.Variable) {
      return ConstantOrigin.VARIABLE;
    } else if (value.value() instanceof byte[]) {
      boolean isHexadecimal =
          slot.source() instanceof LiteralValue.Binary binary && binary.numeric();
      return isHexadecimal ? ConstantOrigin.ORDINARY : ConstantOrigin.BINARY_STRING;
    } else if (slot.position() == Position.ROW_VALUE) {
      return ConstantOrigin.ORDINARY;
    }
    boolean isTimeArgument =
        slot.source() instanceof ValueSource.Placeholder
            && value.value() instanceof UTF8String string
            && ComparedTimes.resemblesClockTime(Text.wrap(string.getBytes()));
    return isTimeArgument ? ConstantOrigin.TIME_ARGUMENT : ConstantOrigin.ORDINARY;
  }

  /**
   * Widens the type of a value that is only converted to its column's type, so that rows share a
   * plan. A decimal keeps its scale, which shows when it is stored as a string.
   */
  private static SqlValue widened(SqlValue value) {
    if (value.type().equals(DataTypes.IntegerType)) {
      return SqlValue.of((int) value.value());
    } else if (value.type() instanceof DecimalType type) {
      DecimalType widest = new DecimalType(DecimalType.MAX_PRECISION(), type.scale());
      BigDecimal number = ((Decimal) value.value()).toJavaBigDecimal();
      return new SqlValue(Decimal.apply(number, widest.precision(), type.scale()), widest);
    }
    return value;
  }

  private boolean isRelativeDate(SqlValue value) {
    return text.dialect() == Dialect.SPARK
        && value.value() instanceof UTF8String string
        && string.numBytes() < StatementTemplate.RELATIVE_DATE_LENGTH_MAX
        && StatementTemplate.isRelativeDate(string.toString());
  }

  /** Returns a line with everything about the values that affects the plan, and then the tokens. */
  private String key(LiftedStatement lifted, List<Parameter> parameters) {
    StringBuilder key = new StringBuilder(lifted.key().length() + 2 * parameters.size() + 1);
    for (Parameter parameter : parameters) {
      SqlValue value = parameter.value();
      value.collation().ifPresent(collation -> key.append(collation).append(' '));
      if (parameter.origin() != ConstantOrigin.ORDINARY) {
        key.append(parameter.origin()).append(' ');
      }
      if (parameter.decimalOperand()) {
        key.append("decimal ");
      }
      if (value.value() == null && parameter.position() != Position.ROW_VALUE) {
        key.append("null ");
      }
      key.append(typeName(value.type())).append(',');
    }
    for (String variable : text.assignedVariables()) {
      SqlValue initial = variables.apply(variable);
      initial.collation().ifPresent(collation -> key.append(collation).append(' '));
      key.append(typeName(initial.variableType())).append(',');
    }
    return key.append('\n').append(lifted.key()).toString();
  }

  /** Returns a name that identifies a type. Spark's own names are slow to compute. */
  private static String typeName(DataType type) {
    if (type.equals(DataTypes.IntegerType)) {
      return "i";
    } else if (type.equals(DataTypes.LongType)) {
      return "l";
    } else if (type.equals(DataTypes.StringType)) {
      return "s";
    }
    return type instanceof AtomicType || type instanceof NullType ? type.toString() : type.json();
  }
}
