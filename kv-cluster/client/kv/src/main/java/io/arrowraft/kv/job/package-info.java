/** Reports the progress of long-running jobs to the placement driver, for the dashboard. */
package io.arrowraft.kv.job;
