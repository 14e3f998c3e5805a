package io.arrowraft.coprocessor.plan;

/**
 * Statistics of one plan execution, used for user-visible metrics.
 *
 * @param rowsScanned number of rows read from the source
 * @param rowsReturned total number of rows in the result batches
 * @param batches number of result batches
 * @param bytesReturned total encoded size of the result batches
 */
public record ExecutionSummary(
    long rowsScanned, long rowsReturned, long batches, long bytesReturned) {}
