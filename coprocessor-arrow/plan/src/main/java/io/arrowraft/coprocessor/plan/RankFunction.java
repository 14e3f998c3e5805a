package io.arrowraft.coprocessor.plan;

/** The ways to number sorted rows. The examples are for the keys a, a, b. */
public enum RankFunction {
  /** 1, 2, 3. Ties are broken arbitrarily. */
  ROW_NUMBER,
  /** 1, 1, 3. */
  RANK,
  /** 1, 1, 2. */
  DENSE_RANK
}
