/**
 * The page "GC and jobs": the state of garbage collection, and the progress of long-running jobs.
 */
package io.arrowraft.dashboard.jobs;
