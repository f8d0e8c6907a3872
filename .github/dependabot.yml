# docs/development/building.md says which updates need more than ./test full.
version: 2
updates:
  - package-ecosystem: maven
    directories: [/, /examples/*]
    schedule:
      interval: weekly
    groups:
      rpc:
        patterns: ["io.grpc:*", "com.google.protobuf:*", "com.google.api.grpc:*"]
      jgroups:
        patterns: ["org.jgroups:*"]
      build:
        patterns: ["org.apache.maven.plugins:*", "*-maven-plugin"]
    ignore:
      - dependency-name: "io.dkron:*"
      # They match the features in server.xml.
      - dependency-name: "jakarta.*"
        update-types: [version-update:semver-major]
      - dependency-name: "org.eclipse.microprofile*"
        update-types: [version-update:semver-major]
  - package-ecosystem: npm
    directories: [/tools/lint, /dkron-node]
    schedule:
      interval: monthly
  - package-ecosystem: pip
    directories: [/tools/lint, /tools/manual, /dkron-python/tests]
    schedule:
      interval: monthly
  - package-ecosystem: gomod
    directory: /dkron-agent/src/test/go
    schedule:
      interval: monthly
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
