package io.arrowraft.coprocessor.plan;

import io.arrowraft.function.EvaluationError;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Objects;

/**
 * A plan together with its execution options.
 *
 * @param batchRowsMax maximum number of rows in a result batch
 * @param memoryLimitBytes maximum size of the groups or rows that the execution may buffer before
 *     sending them; a plan that must hold more than this at one time is rejected with a typed error
 * @param sessionTimeZone the zone id with which the planner resolved zone-dependent expressions
 * @param ansi whether overflow and division by zero raise errors instead of returning NULL or
 *     wrapping around
 * @param acceptsDictionaries whether result batches may encode strings as Arrow dictionaries
 * @param rowsOnly whether to neither read nor build column chunks for this request
 * @param buildsChunks whether to build missing column chunks however few rows the plan reads
 * @param onlyIfCheap whether to reject the request once a region has read more than {@link
 *     #CHEAP_ROWS_MAX} rows that are not covered by column chunks
 */
@RecordBuilder
public record PlanRequest(
    Plan plan,
    int batchRowsMax,
    long memoryLimitBytes,
    String sessionTimeZone,
    boolean ansi,
    boolean acceptsDictionaries,
    boolean rowsOnly,
    boolean buildsChunks,
    boolean onlyIfCheap)
    implements PlanRequestBuilder.With {

  /** The coprocessor request type that identifies a plan. */
  public static final int REQUEST_TYPE = 7001;

  /**
   * The {@code plan_error} of a request whose query has been cancelled. Smaller numbers belong to
   * {@link EvaluationError}.
   */
  public static final int QUERY_CANCELLED = 1000;

  /** The {@code plan_error} of a request that omits build rows which the store does not have. */
  public static final int BUILD_SIDE_MISSING = 1001;

  public static final int BATCH_ROWS_DEFAULT = 4096;
  public static final int BATCH_ROWS_LIMIT = 65_536;
  public static final long MEMORY_LIMIT_BYTES_DEFAULT = 128L << 20;

  /**
   * Row limit for {@code onlyIfCheap}. Reading this many rows without column chunks takes a few
   * milliseconds.
   */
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

  /** Creates a request with the default batch size and memory limit, UTC and ANSI mode on. */
  public static PlanRequest of(Plan plan) {
    return new PlanRequest(
        plan,
        BATCH_ROWS_DEFAULT,
        MEMORY_LIMIT_BYTES_DEFAULT,
        "UTC",
        true,
        false,
        false,
        false,
        false);
  }
}
