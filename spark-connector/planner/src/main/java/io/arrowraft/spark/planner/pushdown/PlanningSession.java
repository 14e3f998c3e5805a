package io.arrowraft.spark.planner.pushdown;

import org.apache.spark.sql.internal.SQLConf;

/**
 * The session settings that affect expression semantics, captured when a query is planned.
 *
 * @param timeZone id of the session's time zone
 * @param ansi whether overflow and division by zero are errors
 * @param allowPrecisionLoss whether decimal results may lose fractional digits
 * @param icuCaseMappings whether case conversion uses ICU instead of the JVM's locale
 */
public record PlanningSession(
    String timeZone, boolean ansi, boolean allowPrecisionLoss, boolean icuCaseMappings) {

  public static PlanningSession current() {
    SQLConf conf = SQLConf.get();
    return new PlanningSession(
        conf.sessionLocalTimeZone(),
        conf.ansiEnabled(),
        conf.decimalOperationsAllowPrecisionLoss(),
        (Boolean) conf.getConf(SQLConf.ICU_CASE_MAPPINGS_ENABLED()));
  }
}
