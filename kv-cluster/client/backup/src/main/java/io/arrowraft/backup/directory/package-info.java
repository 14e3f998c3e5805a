/** The manifests and folders of a backup location, and the chains of incremental backups. */
package io.arrowraft.backup.directory;
