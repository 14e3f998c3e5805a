/** The interfaces through which an execution reads its input in batches. */
package io.arrowraft.coprocessor.engine.source;
