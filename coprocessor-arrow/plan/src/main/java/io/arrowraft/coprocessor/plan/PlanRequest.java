package io.arrowraft.coprocessor.plan;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Objects;

/**
 * A plan with the circumstances it runs in.
 *
 * @param batchRowsMax most rows of one result batch
 * @param memoryLimitBytes most groups or rows that the execution may gather, in bytes, before it
 *     sends them; a plan that needs all of them at once is refused with a typed error
 * @param sessionTimeZone zone id that the planner resolved zone-dependent expressions with
 * @param ansi whether overflow and division by zero are errors (else NULL or wrap-around)
 * @param floatingSumAllowed whether SUM of FLOAT and DOUBLE may run, whose last bits depend on the
 *     order of rows
 * @param rowsOnly whether column chunks are neither read nor built for it
 * @param onlyIfCheap whether it is refused once a region has read more than {@link #CHEAP_ROWS_MAX}
 *     rows that no column chunk holds
 */
@RecordBuilder
public record PlanRequest(
    Plan plan,
    int batchRowsMax,
    long memoryLimitBytes,
    String sessionTimeZone,
    boolean ansi,
    boolean floatingSumAllowed,
    boolean rowsOnly,
    boolean onlyIfCheap)
    implements PlanRequestBuilder.With {

  /** The request type number of plans in a coprocessor request. */
  public static final int REQUEST_TYPE = 7001;

  public static final int BATCH_ROWS_DEFAULT = 4096;
  public static final int BATCH_ROWS_LIMIT = 65_536;
  public static final long MEMORY_LIMIT_BYTES_DEFAULT = 128L << 20;

  /** A few milliseconds of the row path. */
  public static final int CHEAP_ROWS_MAX = 8_192;

  public PlanRequest {
    Objects.requireNonNull(plan, "plan");
    Objects.requireNonNull(sessionTimeZone, "sessionTimeZone");
    if (batchRowsMax < 1 || batchRowsMax > BATCH_ROWS_LIMIT) {
      throw new PlanException(
          PlanException.Code.INVALID,
          "batchRowsMax must be 1 to " + BATCH_ROWS_LIMIT + ", not " + batchRowsMax);
    }
    if (memoryLimitBytes < 1) {
      throw new PlanException(
          PlanException.Code.INVALID, "memoryLimitBytes must be positive: " + memoryLimitBytes);
    }
  }

  /** A request with default batch size and memory, UTC, ANSI on, no floating-point sums. */
  public static PlanRequest of(Plan plan) {
    return new PlanRequest(
        plan, BATCH_ROWS_DEFAULT, MEMORY_LIMIT_BYTES_DEFAULT, "UTC", true, false, false, false);
  }
}
