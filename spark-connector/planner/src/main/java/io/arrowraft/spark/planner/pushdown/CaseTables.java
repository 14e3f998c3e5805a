package io.arrowraft.spark.planner.pushdown;

import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.function.text.CaseTable;
import io.arrowraft.keys.Bytes;
import io.arrowraft.table.DataType;
import java.util.function.UnaryOperator;
import org.apache.spark.sql.catalyst.util.CollationSupport;
import org.apache.spark.unsafe.types.UTF8String;

/**
 * The upper-case and lower-case mappings of the running Spark version, as plan constants. Each is
 * built on first use.
 */
final class CaseTables {
  private CaseTables() {}

  static final class ToUpper {
    static final Expression TABLE = of(CollationSupport.Upper::execBinaryICU);

    private ToUpper() {}
  }

  static final class ToLower {
    static final Expression TABLE = of(CollationSupport.Lower::execBinaryICU);

    private ToLower() {}
  }

  private static Expression of(UnaryOperator<UTF8String> mapping) {
    return Expression.Literal.of(
        DataType.BINARY,
        Bytes.wrap(
            CaseTable.encode(text -> mapping.apply(UTF8String.fromString(text)).toString())));
  }
}
