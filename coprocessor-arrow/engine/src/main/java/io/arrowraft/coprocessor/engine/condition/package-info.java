/**
 * The conditions that a scan applies: to a chunk by its statistics, to a dictionary by its entries,
 * and to what is left row by row. No shortcut hides an error that the rows would raise.
 */
package io.arrowraft.coprocessor.engine.condition;
