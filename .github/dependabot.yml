version: 2
updates:
  - package-ecosystem: nuget
    directory: /
    schedule: { interval: weekly }
    # The packages of each family must have matching versions.
    groups:
      akka: { patterns: ["Akka*"] }
      opentelemetry: { patterns: ["OpenTelemetry*"] }
      dotnet: { patterns: ["Microsoft.*", "System.*"] }
  - package-ecosystem: github-actions
    directory: /
    schedule: { interval: monthly }
