/** Converts the rows of a table to and from their keys, values and index entries. */
package io.arrowraft.table.row;
