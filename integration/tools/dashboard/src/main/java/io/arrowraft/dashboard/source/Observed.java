package io.arrowraft.dashboard.source;

/**
 * The result of querying a source that may be unavailable.
 *
 * @param value the last value that the source returned; null if it has never returned one
 * @param staleness null if the value is current
 */
public record Observed<T>(T value, Staleness staleness) {
  /**
   * Why a value is not current. Views include it, and {@code @template.stale(staleness)} shows it.
   *
   * @param ageMillis the age of the last value; null if there is none
   */
  public record Staleness(String reason, Long ageMillis) {}

  public T orElse(T ifAbsent) {
    return value == null ? ifAbsent : value;
  }
}
