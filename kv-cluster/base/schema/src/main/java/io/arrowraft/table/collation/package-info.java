/**
 * Collations that keys can have. Two strings are equal under a collation if their sort keys are,
 * and sort as their sort keys do.
 *
 * <p>Stored keys contain sort keys, so the result for a string must never change. The weights are
 * therefore resources of this package, and never come from the JDK or from ICU. Other weights need
 * a new collation.
 */
package io.arrowraft.table.collation;
