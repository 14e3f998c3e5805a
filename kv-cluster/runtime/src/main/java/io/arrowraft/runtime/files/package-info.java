/**
 * Rules for paths that users supply: they are local, and what is created there is private to the
 * user who runs the process. Stateless and thread-safe.
 */
package io.arrowraft.runtime.files;
