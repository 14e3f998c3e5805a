/**
 * The {@code arrowraft recover} command, which restores service after a permanent loss that
 * replication does not cover.
 *
 * <p>Every subcommand verifies that the loss has occurred, and reports what it will discard, before
 * it changes anything.
 *
 * <p>Threading: commands run on the calling thread.
 */
package io.arrowraft.cli.recover;
