/** Computes the schemas that a table passes through while it is altered. All functions are pure. */
package io.arrowraft.table.change;
