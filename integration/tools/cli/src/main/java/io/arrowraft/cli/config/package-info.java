/**
 * Connects the declared settings to the command line: {@code --config}, {@code --set}, {@code
 * --config-check}, options that are shortcuts for one setting, and the {@code config} command.
 */
package io.arrowraft.cli.config;
