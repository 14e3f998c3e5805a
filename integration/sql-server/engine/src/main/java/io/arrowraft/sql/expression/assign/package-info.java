/**
 * Converts values for assignment to a column, as MySQL does. {@code INSERT}, {@code UPDATE},
 * constant defaults and table copies all use {@link
 * io.arrowraft.sql.expression.assign.ColumnConversion}.
 *
 * <ol>
 *   <li>A conversion returns the closest value that the column can hold, and reports each
 *       difference. Its caller decides whether that is an error or a warning.
 *   <li>A value that MySQL can store and the column cannot is an error in every mode.
 * </ol>
 *
 * <p>Threading: conversions are immutable, and cached plans share them.
 */
package io.arrowraft.sql.expression.assign;
