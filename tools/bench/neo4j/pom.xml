<!-- The server that `./waggle bench graph` compares with. It is downloaded and run, and nothing is linked with it. -->
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>waggle.bench</groupId>
  <artifactId>neo4j-server</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <dependencies>
    <dependency>
      <groupId>org.neo4j</groupId>
      <artifactId>neo4j</artifactId>
      <version>5.26.30</version>
    </dependency>
  </dependencies>
</project>
