/**
 * Handling of user-supplied paths. Paths must be local, and files created under them are accessible
 * only to the user who runs the process. Stateless and thread-safe.
 */
package io.arrowraft.runtime.files;
