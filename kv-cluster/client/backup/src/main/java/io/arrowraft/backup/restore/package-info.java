/** Restores a backup into a cluster. */
package io.arrowraft.backup.restore;
