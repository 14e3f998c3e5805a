/** Progress reporting on standard error for long-running commands. */
package io.arrowraft.cli.progress;
