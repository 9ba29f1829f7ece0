version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule: {interval: weekly}
    groups:
      libraries: {update-types: [minor, patch]}
    # The in-framework tests need these versions together.
    ignore:
      - dependency-name: "org.junit*"
      - dependency-name: "biz.aQute.bnd:*"
      # cnf/pom.xml has the reason.
      - dependency-name: "io.netty:netty-tcnative*"
  - package-ecosystem: npm
    directories: [/cnf/lint, /testing/org.rmqtt.itest/src/test/js]
    schedule: {interval: monthly}
  - package-ecosystem: github-actions
    directory: /
    schedule: {interval: monthly}
