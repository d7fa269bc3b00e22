name: Bug report
description: Report behavior that differs from the manual.
body:
  - type: markdown
    attributes:
      value: >
        **Do not describe a vulnerability here.** CONTRIBUTING.md explains how to report one.
        Remove secrets from everything that you paste.
  - type: textarea
    id: behavior
    attributes:
      label: What happened
      description: What you did, what you expected, and what happened instead. A failing test with `ClusterTestKit` helps most.
    validations:
      required: true
  - type: textarea
    id: versions
    attributes:
      label: Versions
      description: The versions of ProcessHub, Spring Boot, the JDK and the database, and the number of members.
    validations:
      required: true
  - type: textarea
    id: properties
    attributes:
      label: Properties
      description: Your `processhub.*` properties.
      render: yaml
  - type: textarea
    id: health
    attributes:
      label: Health details
      description: The response of `/actuator/health/processHub`, with details enabled.
      render: json
  - type: textarea
    id: logs
    attributes:
      label: Logs
      description: The logs of **all** members around the failure. You can attach them as files.
