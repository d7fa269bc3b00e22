# The library relies on internals of its dependencies (docs/contributing/internals.md). A pull request for each new release
# runs the tests that detect a change to them.
version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    open-pull-requests-limit: 10
    groups:
      # Each release of Spring Cloud supports only certain releases of Spring Boot.
      spring:
        patterns: ['org.springframework.boot:*', 'org.springframework.cloud:*']
      maven-plugins:
        patterns: ['org.apache.maven.plugins:*', 'org.codehaus.mojo:*']
    ignore:
      # Later versions do not have an open-source license.
      - dependency-name: org.liquibase:liquibase-core
        versions: ['[5,)']
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ['*']
