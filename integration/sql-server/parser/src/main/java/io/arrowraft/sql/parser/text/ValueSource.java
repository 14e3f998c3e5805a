package io.arrowraft.sql.parser.text;

/** The literal, placeholder or variable that a parameter of a {@link LiftedStatement} replaces. */
public sealed interface ValueSource
    permits LiteralValue, ValueSource.Placeholder, ValueSource.Variable {
  /**
   * A {@code ?}.
   *
   * @param index its position among the placeholders, starting at 0
   * @param example a valid argument, for describing a statement whose arguments are unknown
   */
  record Placeholder(int index, LiteralValue example) implements ValueSource {}

  /** A variable with its prefix and scope, as in {@code @x} or {@code @@session.autocommit}. */
  record Variable(String name) implements ValueSource {}
}
