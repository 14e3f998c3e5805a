package io.arrowraft.coprocessor.engine;

import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The measurements of one statement's operators, for {@code EXPLAIN ANALYZE}. Each thread charges
 * its time to the innermost operator that it runs, so an operator's time excludes that of its
 * inputs. Thread-safe.
 */
public final class QueryProfile {
  public static final String ROWS = "rows";
  public static final String TIME = "time";

  private final LongSupplier nanos;
  private final Map<Object, Actuals> byNode = new IdentityHashMap<>();
  private final ThreadLocal<Clock> clocks = ThreadLocal.withInitial(Clock::new);

  /** The values of one operator. Those whose name ends with {@code time} are in nanoseconds. */
  public static final class Actuals {
    private final Map<String, Long> values = new LinkedHashMap<>();

    public Actuals() {
      values.put(ROWS, null);
      values.put(TIME, null);
    }

    public synchronized Actuals add(String name, long amount) {
      values.merge(name, amount, Long::sum);
      return this;
    }

    /** Returns a value, or 0 if it has not been measured. */
    public synchronized long get(String name) {
      Long value = values.get(name);
      return value == null ? 0 : value;
    }

    /** Appends the values to a line of a plan, as in {@code Sort (rows=3 time=0.12ms)}. */
    public synchronized String annotate(String line) {
      StringJoiner text = new StringJoiner(" ", line + " (", ")").setEmptyValue(line);
      values.forEach(
          (name, value) -> {
            if (value != null) {
              text.add(
                  name.endsWith(TIME)
                      ? String.format(Locale.ROOT, "%s=%.2fms", name, value / 1e6)
                      : name + "=" + value);
            }
          });
      return text.toString();
    }
  }

  private static final class Clock {
    private Actuals running = new Actuals();
    private long sinceNanos;

    Actuals switchTo(Actuals next, long now) {
      Actuals previous = running.add(TIME, now - sinceNanos);
      running = next;
      sinceNanos = now;
      return previous;
    }
  }

  public QueryProfile(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /** Returns the values of a plan node, which is compared by identity. */
  public synchronized Actuals of(Object node) {
    return byNode.computeIfAbsent(node, absent -> new Actuals());
  }

  /** Returns the values of the operator that this thread is running. */
  public Actuals current() {
    return clocks.get().running;
  }

  /** Runs work on behalf of an operator. */
  public <T> T time(Actuals operator, Supplier<T> work) {
    Clock clock = clocks.get();
    Actuals outer = clock.switchTo(operator, nanos.getAsLong());
    try {
      return work.get();
    } finally {
      clock.switchTo(outer, nanos.getAsLong());
    }
  }

  /** Same as {@link #time}, for work without a result. */
  public void run(Actuals operator, Runnable work) {
    time(
        operator,
        () -> {
          work.run();
          return null;
        });
  }
}
