<!-- Eclipse Tahu, whose payloads the tests of Sparkplug decode. tests/systems/install fetches it. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>rumormq</groupId>
  <artifactId>tahu-for-tests</artifactId>
  <version>0</version>
  <dependencies>
    <dependency>
      <groupId>org.eclipse.tahu</groupId>
      <artifactId>tahu-core</artifactId>
      <version>1.0.21</version>
    </dependency>
  </dependencies>
</project>
