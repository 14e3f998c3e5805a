/** Cancellation checks inside kernels. A meter belongs to the thread that runs its execution. */
package io.arrowraft.coprocessor.engine.cancellation;
