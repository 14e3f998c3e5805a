/**
 * {@code arrowraft diagnose}, and the part of it that runs in each server process.
 *
 * <p>Invariant: text reaches the archive only if an allow-list names its field, or if it is a
 * constant of the code. A new field, setting or log message is therefore omitted by default.
 */
package io.arrowraft.cli.diagnose;
