package io.arrowraft.sql.expression.limit;

import io.arrowraft.function.EvaluationException;
import io.arrowraft.function.Severity;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.error.Warnings;
import io.arrowraft.sql.session.SqlErrors;

/** Reports the conditions of the function library as MySQL's errors and warnings. */
public final class SqlConditions {
  private SqlConditions() {}

  public static SqlException of(EvaluationException failure) {
    return SqlErrors.translate(failure);
  }

  /** Reports a condition. If this returns, the caller continues with a substitute value. */
  public static void report(Severity severity, SqlError error, String message) {
    if (severity == Severity.FAIL) {
      throw new SqlException(error, message, null);
    } else if (severity == Severity.WARN) {
      Warnings.add(error, message);
    }
  }
}
