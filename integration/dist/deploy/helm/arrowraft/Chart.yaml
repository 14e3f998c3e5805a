apiVersion: v2
name: arrowraft
description: A transactional key-value cluster that Apache Spark queries in place, with SQL servers
type: application
version: 0.1.0
appVersion: "@version@"
kubeVersion: ">=1.27.0-0"
