/** The functions, operators and conversions of each SQL dialect. */
package io.arrowraft.sql.dialect;
