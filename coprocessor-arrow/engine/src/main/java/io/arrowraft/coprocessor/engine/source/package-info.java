/** The port through which an execution gets its input, batch by batch. */
package io.arrowraft.coprocessor.engine.source;
