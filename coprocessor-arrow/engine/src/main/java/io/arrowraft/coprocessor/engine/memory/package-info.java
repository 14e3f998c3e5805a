/** The memory of an execution, which is asked for before it is taken. */
package io.arrowraft.coprocessor.engine.memory;
