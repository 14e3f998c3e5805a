/** Digests, checksums and the hash behind approximate distinct counts. */
package io.arrowraft.coprocessor.plan.function.hash;
