/**
 * The settings of an SQL server, from which its template and reference page are generated.
 *
 * <p>Threading: immutable.
 */
package io.arrowraft.sql.config;
