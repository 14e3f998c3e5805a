/** The steps above the scan, each of which pushes batches into the next. */
package io.arrowraft.coprocessor.engine.operator;
