/**
 * The output stage, which buffers result rows in Arrow's layout and encodes them as IPC
 * record-batch messages.
 */
package io.arrowraft.coprocessor.engine.output;
