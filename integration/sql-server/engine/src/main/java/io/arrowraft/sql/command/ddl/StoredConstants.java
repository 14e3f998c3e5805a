package io.arrowraft.sql.command.ddl;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.sql.command.ddl.apply.UnsupportedDdl;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.limit.ConstantCall;
import io.arrowraft.sql.optimize.CatalystSetup;
import java.util.Locale;
import java.util.regex.Pattern;
import org.apache.spark.sql.catalyst.analysis.UnresolvedAttribute;
import org.apache.spark.sql.catalyst.analysis.UnresolvedFunction;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.LambdaFunction;
import org.apache.spark.sql.catalyst.expressions.TableConstraint;

/**
 * Checks the constant parts of a default, a generated column or a CHECK condition. The connector
 * evaluates them with Spark's own functions, which have no limits.
 */
final class StoredConstants {
  private static final Pattern PATTERN_FUNCTION =
      Pattern.compile("regexp.*|[ri]?like|split|str_to_map|(try_)?parse_url");

  /** The functions that can be called without parentheses, and then look like columns. */
  private static final Pattern KEYWORD = Pattern.compile("(?i)current_(date|time|timestamp)");

  private StoredConstants() {}

  /** Fails if a parsed expression has a constant part that is too large or matches a pattern. */
  static void check(Expression node) {
    if (node instanceof LambdaFunction) {
      throw UnsupportedDdl.feature("A lambda function in a table's expression");
    } else if (node.exists(StoredConstants::isVariable)) {
      Trees.list(node.children()).forEach(StoredConstants::check);
    } else if (node.exists(StoredConstants::matchesPattern)) {
      throw SqlError.UNSUPPORTED.exception(
          "A table's expression cannot match a pattern with a constant. Write the result instead.");
    } else if (node.exists(
        part -> part instanceof UnresolvedFunction && !part.children().isEmpty())) {
      CatalystSetup.evaluateWithLimits(node);
    }
  }

  /** The parser also represents columns, constraints and options as expressions. */
  private static boolean isVariable(Expression node) {
    if (node instanceof UnresolvedAttribute column) {
      return !KEYWORD.matcher(column.name()).matches();
    }
    return node instanceof LambdaFunction
        || node.getClass().getPackageName().endsWith(".plans.logical")
        || node instanceof TableConstraint;
  }

  private static boolean matchesPattern(Expression node) {
    return ConstantCall.isPatternOperator(node)
        || (node instanceof UnresolvedFunction call
            && PATTERN_FUNCTION
                .matcher(call.nameParts().last().toLowerCase(Locale.ROOT))
                .matches());
  }
}
