/**
 * The {@code arrowraft backup} and {@code restore} commands: argument parsing, progress and
 * summaries. The implementation is in {@code io.arrowraft.backup}.
 */
package io.arrowraft.cli.backup;
