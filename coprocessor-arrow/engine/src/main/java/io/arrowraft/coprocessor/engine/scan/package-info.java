/**
 * The scan, with late materialisation: a column is decoded only for the rows that the conditions
 * before it let pass.
 */
package io.arrowraft.coprocessor.engine.scan;
