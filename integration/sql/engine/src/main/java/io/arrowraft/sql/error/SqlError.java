package io.arrowraft.sql.error;

/** The errors that the SQL server reports, each with MySQL's error number and SQLSTATE. */
public enum SqlError {
  DATABASE_EXISTS(1007, "HY000"),
  TOO_MANY_CONNECTIONS(1040, "08004"),
  DATABASE_ACCESS_DENIED(1044, "42000"),
  ACCESS_DENIED(1045, "28000"),
  NO_DATABASE_SELECTED(1046, "3D000"),
  NULL_NOT_ALLOWED(1048, "23000"),
  UNKNOWN_DATABASE(1049, "42000"),
  TABLE_EXISTS(1050, "42S01"),
  AMBIGUOUS_COLUMN(1052, "23000"),
  UNKNOWN_COLUMN(1054, "42S22"),
  NOT_GROUPED(1055, "42000"),
  DUPLICATE_COLUMN(1060, "42S21"),
  DUPLICATE_INDEX(1061, "42000"),
  DUPLICATE_KEY(1062, "23000"),
  SYNTAX(1064, "42000"),
  CANNOT_DROP(1091, "42000"),
  UNKNOWN_SESSION(1094, "HY000"),
  INTERNAL(1105, "HY000"),
  COLUMN_COUNT_MISMATCH(1136, "21S01"),
  TABLE_ACCESS_DENIED(1142, "42000"),
  UNKNOWN_TABLE(1146, "42S02"),
  UNKNOWN_VARIABLE(1193, "HY000"),
  LOCK_WAIT_TIMEOUT(1205, "HY000"),
  INVALID_ARGUMENT(1210, "HY000"),
  DEADLOCK(1213, "40001"),
  PRIVILEGE_REQUIRED(1227, "42000"),
  INVALID_VARIABLE_VALUE(1231, "42000"),
  UNSUPPORTED(1235, "42000"),
  SUBQUERY_TOO_MANY_ROWS(1242, "21000"),
  OUT_OF_RANGE(1264, "22003"),
  UNKNOWN_FUNCTION(1305, "42000"),
  INTERRUPTED(1317, "70100"),
  NO_DEFAULT(1364, "HY000"),
  DIVISION_BY_ZERO(1365, "22012"),
  INVALID_VALUE(1366, "HY000"),
  VALUE_TOO_LONG(1406, "22001"),
  ROW_IS_REFERENCED(1451, "23000"),
  NO_REFERENCED_ROW(1452, "23000"),
  READ_ONLY_TRANSACTION(1792, "25006"),
  STATEMENT_TIMEOUT(3024, "HY000"),
  MEMORY_LIMIT(3170, "HY000"),
  LOCK_NOT_AVAILABLE(3572, "HY000"),
  CHECK_VIOLATED(3819, "HY000");

  private final int number;
  private final String sqlState;

  SqlError(int number, String sqlState) {
    this.number = number;
    this.sqlState = sqlState;
  }

  public int number() {
    return number;
  }

  public String sqlState() {
    return sqlState;
  }

  /** Creates an exception. The message says what failed, with the value, and what to do. */
  public SqlException exception(String format, Object... arguments) {
    return new SqlException(this, format.formatted(arguments), null);
  }
}
