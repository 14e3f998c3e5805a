package io.arrowraft.spark.planner.error;

import org.apache.spark.QueryContext;
import org.apache.spark.SparkRuntimeException;
import org.apache.spark.SparkThrowable;
import org.jspecify.annotations.Nullable;
import scala.collection.immutable.Map;

/**
 * An error that the connector reports to a Spark user. Like {@link SparkThrowable}, it is an
 * interface, because Spark's behavior depends on both the Java class and the error condition:
 *
 * <ul>
 *   <li>PySpark shows a single line for exception classes that it knows, and the full Java stack
 *       trace for others.
 *   <li>A task error that has a condition reaches the user unchanged. Without one, it is wrapped in
 *       "Job aborted due to stage failure".
 * </ul>
 */
public sealed interface TikvException extends SparkThrowable {

  /** Stable error codes, each with its SQLSTATE. The manual is generated from their Javadoc. */
  enum Code {
    /**
     * An option is unknown, has an invalid value, or is required but missing.
     *
     * <p>Remedy: Correct the option that the message names.
     */
    INVALID_OPTION("42616"),
    /**
     * No placement driver responds at the configured addresses.
     *
     * <p>Remedy: Check {@code pd.addresses} and the TLS options, and that the placement driver is
     * running.
     */
    NO_PLACEMENT_DRIVER("08001"),
    /**
     * The read timestamp is malformed, in the future or already garbage collected.
     *
     * <p>Remedy: Use a timestamp between the GC safe point and the present. To keep versions
     * longer, increase {@code gc-life-time}.
     */
    INVALID_TIMESTAMP("22023"),
    /**
     * The request is invalid, so retrying it will not help.
     *
     * <p>Remedy: Correct the statement or its data as the message describes.
     */
    INVALID_REQUEST("22023"),
    /**
     * A row with the same primary key or unique index key already exists.
     *
     * <p>Remedy: Remove the duplicate rows from the input, or use {@code MERGE} or the {@code
     * upsert} option.
     */
    KEY_EXISTS("23505"),
    /**
     * Another transaction modified the same rows or the table.
     *
     * <p>Remedy: Run the statement again.
     */
    CONFLICT("40001"),
    /**
     * The response to a commit was lost, and its outcome could not be determined.
     *
     * <p>Remedy: Query the table to find out whether the statement took effect before you run it
     * again.
     */
    OUTCOME_UNKNOWN("08007"),
    /**
     * The cluster is overloaded, and the statement made no progress for a long time.
     *
     * <p>Remedy: Reduce the load, add stores, or increase {@code stall.seconds}.
     */
    OVERLOADED("53000"),
    /**
     * An administrator cancelled the query, in the dashboard or with {@code ctl query cancel}.
     *
     * <p>Remedy: Find out why the query was cancelled before you run it again.
     */
    QUERY_CANCELLED("57014"),
    /**
     * The connector does not support the operation.
     *
     * <p>Remedy: Rewrite the statement without the feature that the message names.
     */
    UNSUPPORTED("0A000"),
    /**
     * The cluster did not respond in time, or its response was invalid.
     *
     * <p>Remedy: Check that a majority of the stores are running, then retry. If reads time out,
     * increase {@code timeout.seconds}.
     */
    READ_FAILED("58000");

    private final String sqlState;

    Code(String sqlState) {
      this.sqlState = sqlState;
    }
  }

  /** Returns the error code. */
  Code code();

  /** Creates an exception of the class that Spark users expect for the code. */
  static RuntimeException of(Code code, String message) {
    return of(code, message, null);
  }

  /** Creates an exception with the message of its cause. */
  static RuntimeException wrap(Code code, Throwable cause) {
    return of(code, String.valueOf(cause.getMessage()), cause);
  }

  /** Creates an exception with a cause. */
  static RuntimeException of(Code code, String message, @Nullable Throwable cause) {
    return switch (code) {
      case INVALID_OPTION, INVALID_TIMESTAMP, INVALID_REQUEST, KEY_EXISTS ->
          new InvalidArgument(code, message, cause);
      case UNSUPPORTED -> new Unsupported(message, cause);
      case NO_PLACEMENT_DRIVER,
          READ_FAILED,
          CONFLICT,
          OUTCOME_UNKNOWN,
          OVERLOADED,
          QUERY_CANCELLED ->
          new Failed(code, message, cause);
    };
  }

  @Override
  default String getCondition() {
    return "TIKV_" + code().name();
  }

  @Override
  default String getSqlState() {
    return code().sqlState;
  }

  /** The request is invalid and must be corrected by the user. */
  final class InvalidArgument extends IllegalArgumentException implements TikvException {
    private static final long serialVersionUID = 1L;

    private final Code code;

    private InvalidArgument(Code code, String message, @Nullable Throwable cause) {
      super(message, cause);
      this.code = code;
    }

    @Override
    public Code code() {
      return code;
    }
  }

  /** The operation is not supported. */
  final class Unsupported extends UnsupportedOperationException implements TikvException {
    private static final long serialVersionUID = 1L;

    private Unsupported(String message, @Nullable Throwable cause) {
      super(message, cause);
    }

    @Override
    public Code code() {
      return Code.UNSUPPORTED;
    }
  }

  /** A transient failure: the same request may succeed later. */
  final class Failed extends SparkRuntimeException implements TikvException {
    private static final long serialVersionUID = 1L;

    /**
     * Placeholder error condition. The superclass requires one of Spark's own conditions, and
     * {@code INTERNAL_ERROR} accepts any message.
     */
    private static final String GENERIC_CONDITION = "INTERNAL_ERROR";

    private final Code code;
    private final String message;

    private Failed(Code code, String message, @Nullable Throwable cause) {
      super(GENERIC_CONDITION, new Map.Map1<>("message", message), cause, new QueryContext[0], "");
      this.code = code;
      this.message = message;
    }

    @Override
    public Code code() {
      return code;
    }

    @Override
    public String getMessage() {
      return message;
    }

    @Override
    public String getCondition() {
      return TikvException.super.getCondition();
    }

    @Override
    public String getSqlState() {
      return TikvException.super.getSqlState();
    }
  }
}
