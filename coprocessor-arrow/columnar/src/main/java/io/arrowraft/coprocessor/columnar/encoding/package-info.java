/**
 * The encodings of a column's values. Each writes itself to a {@code ByteSink}, and is then read in
 * place from those bytes, little endian, by any number of threads.
 */
package io.arrowraft.coprocessor.columnar.encoding;
