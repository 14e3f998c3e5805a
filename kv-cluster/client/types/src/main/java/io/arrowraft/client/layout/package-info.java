/**
 * The parts of a row that applications do not see: the binding of its values to the columns of a
 * table, and exact conversions between Java number types.
 *
 * <p>Threading: all types are immutable.
 */
package io.arrowraft.client.layout;
