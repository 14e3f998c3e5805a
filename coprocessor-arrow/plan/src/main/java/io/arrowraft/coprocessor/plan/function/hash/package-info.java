/** Digest and checksum functions, and the hash function for approximate distinct counts. */
package io.arrowraft.coprocessor.plan.function.hash;
