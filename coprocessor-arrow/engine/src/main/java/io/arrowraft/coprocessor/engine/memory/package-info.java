/** Memory accounting for an execution. Memory is reserved before it is allocated. */
package io.arrowraft.coprocessor.engine.memory;
