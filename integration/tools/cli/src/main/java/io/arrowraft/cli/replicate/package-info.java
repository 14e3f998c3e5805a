/**
 * The {@code replicate} command and its subcommands. They only parse options and print; the work is
 * done by {@code io.arrowraft.sql.replicate}.
 */
package io.arrowraft.cli.replicate;
