/** Push-based physical operators that follow the scan. Each operator pushes batches to the next. */
package io.arrowraft.coprocessor.engine.operator;
