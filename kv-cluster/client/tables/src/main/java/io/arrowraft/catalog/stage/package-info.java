/**
 * Staging tables, which are loaded under a table id without a name and then published atomically.
 */
package io.arrowraft.catalog.stage;
