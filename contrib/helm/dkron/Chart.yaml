apiVersion: v2
name: dkron
description: A distributed, fault-tolerant job scheduler
version: 1.0.0
appVersion: 1.0.0
