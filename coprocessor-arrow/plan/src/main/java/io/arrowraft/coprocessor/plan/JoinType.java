package io.arrowraft.coprocessor.plan;

import java.util.Arrays;

/** The rows that a {@link PlanStep.HashJoin} outputs. */
public enum JoinType {
  /** Each matching pair of a probe row and a build row. */
  INNER(1),
  /** Like {@link #INNER}, and each probe row without a match, with NULL in the build columns. */
  LEFT(2),
  /** Each probe row that has a match. */
  SEMI(3),
  /** Each probe row that has no match. */
  ANTI(4),
  /**
   * SQL's {@code NOT IN}: like {@link #ANTI}, but a NULL key on either side matches every row. It
   * has exactly one key and no residual condition.
   */
  NULL_AWARE_ANTI(5);

  private final int code;

  JoinType(int code) {
    this.code = code;
  }

  /** Returns whether the output may include columns of the build side. */
  public boolean returnsBuildColumns() {
    return this == INNER || this == LEFT;
  }

  int code() {
    return code;
  }

  static JoinType ofCode(int code) {
    return Arrays.stream(values())
        .filter(type -> type.code == code)
        .findFirst()
        .orElseThrow(
            () ->
                new PlanException(
                    PlanException.Code.UNSUPPORTED_OPERATION, "Unknown join type number " + code));
  }
}
