/**
 * The evaluation of MySQL's functions that Spark's expressions cannot express.
 *
 * <p>Plans call the public static methods by name, through {@code StaticInvoke}, so the methods
 * have no Java callers. Arguments are in Catalyst's representation and are never null: a date is a
 * number of days, and a DATETIME or TIME is a number of microseconds. A null result is SQL's NULL.
 *
 * <p>Except for {@code SLEEP}, the methods have no effects other than warnings. They may run on the
 * executors of a Spark cluster.
 */
package io.arrowraft.sql.expression.runtime;
