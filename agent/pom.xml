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
  </parent>
  <artifactId>agent</artifactId>
  <name>Warren :: agent</name>

  <properties>
    <test.forks>3</test.forks>
    <!-- The optimizing compiler costs these tests more processor time than it saves. -->
    <test.jvmArgs>-XX:TieredStopAtLevel=1</test.jvmArgs>
    <!-- Always the same, and not the slowest class last. -->
    <surefire.runOrder>reversealphabetical</surefire.runOrder>
  </properties>

  <dependencies>
    <dependency>
      <groupId>warren</groupId>
      <artifactId>net</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>warren</groupId>
      <artifactId>wireguard</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>warren</groupId>
      <artifactId>linux</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>warren</groupId>
      <artifactId>tunnel</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>warren</groupId>
      <artifactId>cluster</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>warren</groupId>
      <artifactId>paths</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>warren</groupId>
      <artifactId>control</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>warren</groupId>
      <artifactId>websocket</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.helidon.webserver</groupId>
      <artifactId>helidon-webserver</artifactId>
    </dependency>
    <dependency>
      <groupId>io.prometheus</groupId>
      <artifactId>prometheus-metrics-exposition-textformats</artifactId>
    </dependency>
    <dependency>
      <groupId>com.code-intelligence</groupId>
      <artifactId>jazzer-junit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcprov-jdk18on</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>ebpf</id>
            <phase>generate-resources</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <property name="to" value="${project.build.outputDirectory}/warren/agent/machine/ebpf"/>
                <mkdir dir="${to}"/>
                <dependset>
                  <srcfileset dir="${project.basedir}/src/main/c" includes="*.h"/>
                  <targetfileset dir="${to}" includes="*.o"/>
                </dependset>
                <!-- Runs only if the source is newer. clang-tidy reads the same flags. -->
                <apply executable="clang" dir="${project.basedir}/src/main/c" dest="${to}" failonerror="true">
                  <arg line="@compile_flags.txt -c"/>
                  <srcfile/>
                  <arg value="-o"/>
                  <targetfile/>
                  <fileset dir="${project.basedir}/src/main/c" includes="*.c"/>
                  <globmapper from="*.c" to="*.o"/>
                </apply>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- A build without tests makes neither test-jars nor the laboratory, and must not ask for them. -->
    <profile>
      <id>tests</id>
      <activation>
        <property>
          <name>!maven.test.skip</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>warren</groupId>
          <artifactId>linux</artifactId>
          <version>${project.version}</version>
          <type>test-jar</type>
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
          <groupId>warren</groupId>
          <artifactId>paths</artifactId>
          <version>${project.version}</version>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>warren</groupId>
          <artifactId>lab</artifactId>
          <version>${project.version}</version>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
