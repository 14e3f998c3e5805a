package io.arrowraft.config;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A constraint that involves several settings. Declare it as a public constant alongside those
 * settings.
 *
 * @param settings the settings that the constraint reads
 * @param message the error message, including the remedy, with one {@code %s} for each of {@code
 *     settings}
 */
public record Relation(List<Setting<?>> settings, Predicate<Configuration> holds, String message) {

  public Relation {
    settings = List.copyOf(settings);
  }

  /** Requires {@code low <= high}. */
  public static <T extends Comparable<T>> Relation atMost(Setting<T> low, Setting<T> high) {
    return new Relation(
        List.of(low, high),
        values -> values.get(low).compareTo(values.get(high)) <= 0,
        "%s must not be greater than %s. Change one of them.");
  }

  /** Requires {@code low < high}. */
  public static <T extends Comparable<T>> Relation below(Setting<T> low, Setting<T> high) {
    return new Relation(
        List.of(low, high),
        values -> values.get(low).compareTo(values.get(high)) < 0,
        "%s must be less than %s. Change one of them.");
  }

  /** Returns the error message if the condition does not hold. */
  public Optional<String> violation(Configuration values) {
    return holds.test(values)
        ? Optional.empty()
        : Optional.of(message.formatted(settings.stream().map(values::describe).toArray()));
  }
}
