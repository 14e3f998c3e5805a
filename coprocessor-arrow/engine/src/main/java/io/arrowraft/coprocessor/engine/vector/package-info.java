/**
 * Column vectors: the values of at most 1,024 rows in arrays, which kernels read and write
 * directly. The value of a NULL or failed row is zero or empty.
 */
package io.arrowraft.coprocessor.engine.vector;
