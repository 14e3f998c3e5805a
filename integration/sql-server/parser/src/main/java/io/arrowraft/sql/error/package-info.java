/**
 * SQL errors with MySQL's error numbers and SQLSTATEs, and the translation of other exceptions.
 *
 * <p>Threading: stateless, except that each thread has its own receiver of {@code Warnings}.
 */
@NullMarked
package io.arrowraft.sql.error;

import org.jspecify.annotations.NullMarked;
