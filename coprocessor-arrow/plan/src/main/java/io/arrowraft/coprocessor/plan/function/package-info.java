/**
 * Scalar functions that are evaluated one row at a time. To add a function, add a class here and a
 * constant to {@link io.arrowraft.coprocessor.plan.ScalarFunction}.
 *
 * <p>Each function returns exactly the same result as the Spark function of the same name. Data
 * that depends on the client's libraries, such as case mappings and time zone rules, is sent with
 * the plan as a constant.
 *
 * <p>Threading: functions are immutable and shared. Their arguments and results belong to a single
 * execution.
 */
package io.arrowraft.coprocessor.plan.function;
