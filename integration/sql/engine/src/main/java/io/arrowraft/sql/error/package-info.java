/**
 * SQL errors with MySQL's error numbers and SQLSTATEs, and the translation of other exceptions.
 *
 * <p>Threading: stateless.
 */
package io.arrowraft.sql.error;
