package io.arrowraft.function.assign;

/** The members of {@code sql_mode} that restrict the dates of a column. */
public enum ZeroDateMode {
  /** {@code 0000-00-00} is invalid. */
  NO_ZERO_DATE,
  /**
   * {@code 2024-00-15} is invalid. Without this mode it is an error, because it cannot be stored.
   */
  NO_ZERO_IN_DATE
}
