/**
 * Tests of the deployment files in the tarball, of the alerting rules, and of the files that a
 * server writes. None of them needs a container engine, Kubernetes or a running systemd.
 */
package io.arrowraft.e2e.deploy;
