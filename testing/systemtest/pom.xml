<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>warren</groupId>
    <artifactId>warren</artifactId>
    <version>0.4.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>systemtest</artifactId>
  <name>Warren :: systemtest</name>

  <properties>
    <test.forks>6</test.forks>
    <!-- Always the same, and not the slowest class last. -->
    <surefire.runOrder>alphabetical</surefire.runOrder>
    <!-- A hundred JVMs start here and end soon: what their compilers optimise is never earned back. -->
    <test.jvmArgs>-XX:TieredStopAtLevel=1</test.jvmArgs>
    <test.nodeArgs>-XX:TieredStopAtLevel=1 -XX:+UnlockExperimentalVMOptions -XX:-AOTCompileEagerly -XX:CompileThresholdScaling=10 -XX:+UnlockDiagnosticVMOptions -XX:ArchiveRelocationMode=0</test.nodeArgs>
  </properties>

  <dependencies>
    <dependency>
      <groupId>warren</groupId>
      <artifactId>lab</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>warren</groupId>
      <artifactId>cli</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>warren</groupId>
      <artifactId>cluster</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <warren.dist>${project.basedir}/../../cli/target/dist</warren.dist>
          </systemPropertyVariables>
          <environmentVariables>
            <WARREN_JAVA_OPTS>${test.nodeArgs}</WARREN_JAVA_OPTS>
          </environmentVariables>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <skipIfEmpty>true</skipIfEmpty>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
