/**
 * The Tables page and the page of each table. Sizes and traffic are derived from region heartbeats,
 * and column chunks are read from the stores.
 */
package io.arrowraft.dashboard.tables;
