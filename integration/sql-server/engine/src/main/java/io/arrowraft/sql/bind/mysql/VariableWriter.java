package io.arrowraft.sql.bind.mysql;

import io.arrowraft.function.number.WideNumbers;
import io.arrowraft.sql.expression.value.SqlValue;
import io.arrowraft.sql.plan.SessionCall;
import io.arrowraft.sql.session.StatementContext;
import java.util.Optional;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DecimalType;
import org.apache.spark.unsafe.types.UTF8String;

/**
 * Evaluates {@code @variable := value}. A string keeps its collation, so after {@code @v := token}
 * for a {@code utf8mb4_bin} column, {@code @v = 'A'} does not match 'a'.
 *
 * @param wide whether the operand holds the digits of a wide decimal
 */
record VariableWriter(String variable, DataType type, boolean wide, Optional<String> collation)
    implements SessionCall.Body {
  @Override
  public Object apply(StatementContext context, Object[] arguments) {
    context.effects().assign(variable, stored(arguments[0], context));
    return arguments[0];
  }

  @Override
  public SessionCall.Body withOperandCollation(String name) {
    return new VariableWriter(variable, type, wide, Optional.of(name));
  }

  private SqlValue stored(Object value, StatementContext context) {
    if (wide) {
      return value instanceof byte[] digits
          ? SqlValue.ofDecimal(WideNumbers.decode(digits))
          : new SqlValue(null, DecimalType.SYSTEM_DEFAULT());
    } else if (value instanceof UTF8String text) {
      return new SqlValue(
          text.copy(), type, collation.filter(name -> !name.equals(context.session().collation())));
    }
    return SqlValue.forVariable(value, type);
  }
}
