/**
 * The progress reports of imports, backups and other long-running jobs. They exist only in the
 * leader's memory; a new leader learns of each running job from its next report. Confined to the
 * event loop.
 */
package io.arrowraft.pd.job;
