/**
 * Hash aggregation. Group keys are encoded as 64-bit words, a hash table maps them to group ids,
 * and accumulators keep aggregate state per group id.
 */
package io.arrowraft.coprocessor.engine.aggregate;
