package io.arrowraft.spark.error;

import org.apache.spark.QueryContext;
import org.apache.spark.SparkRuntimeException;
import org.apache.spark.SparkThrowable;
import scala.collection.immutable.Map;

/**
 * Exception for a Spark user whom the connector cannot serve. An interface, as {@link
 * SparkThrowable} is, since Spark goes by the Java class and by the condition:
 *
 * <ul>
 *   <li>PySpark shows one line for the classes that it knows, and the whole Java stack for others.
 *   <li>An error of a task reaches the user as it was thrown if it has a condition, and in the
 *       middle of "Job aborted due to stage failure" if it has none.
 * </ul>
 */
public sealed interface TikvException extends SparkThrowable {

  /** Stable reasons, each with its SQLSTATE. */
  enum Code {
    /** An option has no such name, or no such value; or a needed one is missing. */
    INVALID_OPTION("42616"),
    /** No placement driver answers at the addresses given. */
    NO_PLACEMENT_DRIVER("08001"),
    /** The read timestamp lies in the future or too far back, or is no timestamp. */
    INVALID_TIMESTAMP("22023"),
    /** The cluster refuses the request, and will again. */
    INVALID_REQUEST("22023"),
    /** A row with the same primary key, or the same key in a unique index, is there already. */
    KEY_EXISTS("23505"),
    /** Somebody else has changed the same rows or the table meanwhile; run the statement again. */
    CONFLICT("40001"),
    /** The answer to a commit was lost, and the cluster cannot be asked. */
    OUTCOME_UNKNOWN("08007"),
    /** The cluster is overloaded, and the statement made no progress for a long time. */
    OVERLOADED("53000"),
    /** The connector does not do this. */
    UNSUPPORTED("0A000"),
    /** The cluster did not answer in time, or what it answered cannot be used. */
    READ_FAILED("58000");

    private final String sqlState;

    Code(String sqlState) {
      this.sqlState = sqlState;
    }
  }

  /** The reason, for programs. */
  Code code();

  /** The exception to throw: of the class that Spark's users expect for the reason. */
  static RuntimeException of(Code code, String message) {
    return of(code, message, null);
  }

  /** The exception to throw, with what was behind it. */
  static RuntimeException of(Code code, String message, Throwable cause) {
    return switch (code) {
      case INVALID_OPTION, INVALID_TIMESTAMP, INVALID_REQUEST, KEY_EXISTS ->
          new InvalidArgument(code, message, cause);
      case UNSUPPORTED -> new Unsupported(message, cause);
      case NO_PLACEMENT_DRIVER, READ_FAILED, CONFLICT, OUTCOME_UNKNOWN, OVERLOADED ->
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

  /** The user has to ask for something else. */
  final class InvalidArgument extends IllegalArgumentException implements TikvException {
    private static final long serialVersionUID = 1L;

    private final Code code;

    private InvalidArgument(Code code, String message, Throwable cause) {
      super(message, cause);
      this.code = code;
    }

    @Override
    public Code code() {
      return code;
    }
  }

  /** Nothing that the user changes in the request makes it work. */
  final class Unsupported extends UnsupportedOperationException implements TikvException {
    private static final long serialVersionUID = 1L;

    private Unsupported(String message, Throwable cause) {
      super(message, cause);
    }

    @Override
    public Code code() {
      return Code.UNSUPPORTED;
    }
  }

  /** The same request may succeed once the cluster is well. */
  final class Failed extends SparkRuntimeException implements TikvException {
    private static final long serialVersionUID = 1L;

    /** Spark's class wants a condition of Spark's; this one takes any text. */
    private static final String ANY_TEXT = "INTERNAL_ERROR";

    private final Code code;
    private final String message;

    private Failed(Code code, String message, Throwable cause) {
      super(ANY_TEXT, new Map.Map1<>("message", message), cause, new QueryContext[0], "");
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
