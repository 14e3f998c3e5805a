/** The interface through which a blocking operator uses the threads of its process. */
package io.arrowraft.coprocessor.engine.parallel;
