package io.arrowraft.sql.bind.parameter;

import io.arrowraft.sql.expression.value.ConstantOrigin;
import io.arrowraft.sql.expression.value.SqlValue;
import io.arrowraft.sql.parser.text.LiftedStatement;
import io.arrowraft.sql.parser.text.LiftedStatement.Position;
import io.arrowraft.sql.parser.text.SqlText;
import java.time.ZoneOffset;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import org.apache.spark.sql.catalyst.util.DateTimeUtils;

/**
 * A lifted statement with the typed values of its parameters. Statements that differ only in those
 * values share a plan.
 *
 * @param key equal for two templates only if their lifted statements and the types of their
 *     parameters are equal
 * @param parameters by slot
 * @param dependsOnClock whether a string such as {@code 'today'} occurs, which Spark evaluates
 *     during planning
 */
public record StatementTemplate(
    String key, LiftedStatement lifted, List<Parameter> parameters, boolean dependsOnClock) {
  static final int RELATIVE_DATE_LENGTH_MAX = 64;

  /**
   * A value that was taken out of the statement.
   *
   * @param decimalOperand whether it is a placeholder or a variable that MySQL's arithmetic treats
   *     as a {@code DECIMAL(65,30)}
   */
  public record Parameter(
      SqlValue value, Position position, boolean decimalOperand, ConstantOrigin origin) {}

  /**
   * Returns the template of a statement. An {@code INSERT} of several rows has one template for
   * each row, which is that of the same statement with only this row.
   *
   * @param arguments the values of the placeholders; null if they are unknown
   * @param variables returns the value of a variable
   */
  public static Iterator<StatementTemplate> of(
      SqlText text, List<SqlValue> arguments, Function<String, SqlValue> variables) {
    if (arguments != null) {
      text.requireArguments(arguments.size());
    }
    return new TemplateIterator(text, arguments, variables);
  }

  /** Returns whether Spark reads a string, such as {@code 'today'}, as a date by its name. */
  public static boolean isRelativeDate(String string) {
    String word = string.length() < RELATIVE_DATE_LENGTH_MAX ? string.trim() : "";
    return word.length() >= "now".length()
        && "ntye".indexOf(Character.toLowerCase(word.charAt(0))) >= 0
        && DateTimeUtils.convertSpecialDate(word, ZoneOffset.UTC).isDefined();
  }
}
