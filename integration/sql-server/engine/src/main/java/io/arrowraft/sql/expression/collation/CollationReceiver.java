package io.arrowraft.sql.expression.collation;

import org.apache.spark.sql.catalyst.expressions.Expression;

/** A call that needs the collation of its only operand, as {@code @v := name} does to store it. */
public interface CollationReceiver {
  /** Returns the call for an operand that has this collation from a column or {@code COLLATE}. */
  Expression withOperandCollation(String collation);
}
