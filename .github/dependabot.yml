version: 2
updates:
  - package-ecosystem: nuget
    directory: /
    schedule:
      interval: weekly
    groups:
      packages:
        patterns: ["*"]
        update-types: [minor, patch]
    # The lowest version of Akka.NET is a promise to users. The nightly check tries the newest one.
    ignore:
      - dependency-name: Akka*
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
