/**
 * The expressions for a correlated subquery that runs once for each outer row. Catalyst sees it as
 * uncorrelated, and optimizes it as it would a query with parameters. Only the local executor can
 * run it. Both classes are immutable.
 */
package io.arrowraft.sql.expression.correlation;
