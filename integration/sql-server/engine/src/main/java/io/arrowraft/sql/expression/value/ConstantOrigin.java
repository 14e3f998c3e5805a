package io.arrowraft.sql.expression.value;

import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.trees.TreeNodeTag;

/**
 * The syntactic form of a constant string, in the few cases where it changes its meaning in MySQL.
 * Literals, placeholders and variables all become parameters, and share a plan only if they have
 * the same origin.
 */
public enum ConstantOrigin {
  /** A literal, or a value that behaves as one. */
  ORDINARY,
  /**
   * The argument '9:00' of {@code TIME(at) = ?} is a time, whereas the same literal is a string.
   */
  TIME_ARGUMENT,
  /** After {@code SET @a = 0x41}, {@code @a + 0} is 0, whereas {@code 0x41 + 0} is 65. */
  VARIABLE,
  /**
   * Like a variable, {@code _binary 'A'} or a binary argument is a string and not the digits of a
   * number.
   */
  BINARY_STRING;

  private static final TreeNodeTag<ConstantOrigin> TAG =
      new TreeNodeTag<>("arrowraft.constantOrigin");

  public static ConstantOrigin of(Expression constant) {
    return constant.getTagValue(TAG).getOrElse(() -> ORDINARY);
  }

  /** Marks a new node with this origin, and returns it. */
  public Expression mark(Expression constant) {
    if (this != ORDINARY) {
      constant.setTagValue(TAG, this);
    }
    return constant;
  }
}
