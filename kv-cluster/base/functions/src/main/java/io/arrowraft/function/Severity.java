package io.arrowraft.function;

/**
 * The effect of an invalid value, which {@code sql_mode} and the kind of statement determine. It is
 * a constant argument of the call, so that it is the same wherever the call is evaluated.
 */
public enum Severity implements SessionSetting {
  IGNORE,
  WARN,
  FAIL
}
