<?xml version="1.0" encoding="UTF-8"?>
<extensions>
  <!-- Starts the modules on the critical path first, so that the build does not end on a single core. -->
  <extension>
    <groupId>io.takari.maven</groupId>
    <artifactId>takari-smart-builder</artifactId>
    <version>1.2.0</version>
  </extension>
</extensions>
