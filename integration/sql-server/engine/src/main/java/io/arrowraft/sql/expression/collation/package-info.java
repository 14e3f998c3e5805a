/**
 * Applies MySQL's collations, which Catalyst does not have.
 *
 * <p>Catalyst sees collated columns as binary strings. After analysis, {@link
 * io.arrowraft.sql.expression.collation.CollationRule} derives the collation of each expression,
 * and makes every operator that compares strings compare their sort keys instead. The optimizer,
 * the three routes and the stores then need to know only the function that computes a sort key.
 */
package io.arrowraft.sql.expression.collation;
