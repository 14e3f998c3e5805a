/**
 * Describes keys and key ranges by table, index and decoded key. Immutable and free of I/O; the
 * {@code ctl} commands use it too.
 */
package io.arrowraft.dashboard.label;
