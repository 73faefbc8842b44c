name: Bug report
description: A library, a tool or a page does not do what it promises.
body:
  - type: markdown
    attributes:
      value: Please report vulnerabilities privately instead, as SECURITY.md describes.
  - type: input
    id: version
    attributes:
      label: Module and version
    validations:
      required: true
  - type: input
    id: system
    attributes:
      label: JDK, operating system and processor
      description: For a storage problem, also name the file system.
    validations:
      required: true
  - type: textarea
    id: problem
    attributes:
      label: What happened, and what did you expect?
      description: Include the stack trace, and the output of `describe()` if the object has that method. Remove any secrets.
    validations:
      required: true
  - type: textarea
    id: reproduction
    attributes:
      label: How can we reproduce it?
      description: A failing test helps most, and you can start from a copy of an example test. If a random test failed, include its seed.
