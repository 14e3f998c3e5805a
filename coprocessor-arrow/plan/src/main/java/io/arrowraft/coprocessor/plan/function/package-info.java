/**
 * Functions that are computed a row at a time: what each takes, what it yields, and how. One class
 * here and one line in {@link io.arrowraft.coprocessor.plan.ScalarFunction} make a function.
 *
 * <p>Each means what Spark's function of that name means, bit for bit. What depends on the client's
 * libraries (case mappings, rules of time zones) comes with the plan, as a constant.
 *
 * <p>Threading: functions are immutable and shared; what they read and write belongs to one
 * execution.
 */
package io.arrowraft.coprocessor.plan.function;
