/** The last step: rows are gathered in Arrow's layout and leave as IPC record-batch messages. */
package io.arrowraft.coprocessor.engine.output;
