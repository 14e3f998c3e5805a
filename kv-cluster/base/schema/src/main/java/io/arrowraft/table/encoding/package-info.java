/**
 * The byte layouts of datums, rows, decimals and nested values, which follow TiDB's. They do not
 * depend on schemas.
 */
package io.arrowraft.table.encoding;
