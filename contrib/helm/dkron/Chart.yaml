apiVersion: v2
name: dkron
description: A distributed, fault-tolerant job scheduler
version: 2.0.0
appVersion: 2.0.0
