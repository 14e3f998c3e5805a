package io.arrowraft.spark.planner.pushdown;

import org.apache.spark.sql.internal.SQLConf;

/**
 * The session settings that affect expression semantics, captured when a query is planned.
 *
 * @param timeZone id of the session's time zone
 * @param ansi whether overflow and division by zero are errors
 * @param allowPrecisionLoss whether decimal results may lose fractional digits
 * @param icuCaseMappings whether case conversion uses ICU instead of the JVM's locale
 * @param eagerErrors whether a query may fail for a row that a row-at-a-time plan would not reach,
 *     for example after its LIMIT. SQL allows that, whereas a Spark query must fail exactly as it
 *     does on files
 */
public record PlanningSession(
    String timeZone,
    boolean ansi,
    boolean allowPrecisionLoss,
    boolean icuCaseMappings,
    boolean eagerErrors) {

  /** The internal setting with which the SQL server enables {@link #eagerErrors}. */
  public static final String EAGER_ERRORS = "arrowraft.eagerErrors";

  public static PlanningSession current() {
    SQLConf conf = SQLConf.get();
    return new PlanningSession(
        conf.sessionLocalTimeZone(),
        conf.ansiEnabled(),
        conf.decimalOperationsAllowPrecisionLoss(),
        (Boolean) conf.getConf(SQLConf.ICU_CASE_MAPPINGS_ENABLED()),
        conf.contains(EAGER_ERRORS));
  }
}
