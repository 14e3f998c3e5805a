/** The options, progress reports and failures of backups and restores. */
package io.arrowraft.backup.job;
