/** Digests, checksums, encryption, and the hash function for approximate distinct counts. */
@NullMarked
package io.arrowraft.function.hash;

import org.jspecify.annotations.NullMarked;
