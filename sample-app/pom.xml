<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.processhub</groupId>
    <artifactId>processhub-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>sample-app</artifactId>
  <name>sample-app</name>
  <description>An uptime monitor: one child for each monitored URL.</description>

  <properties>
    <!-- The timestamp is used in file names. -->
    <maven.build.timestamp.format>yyyyMMddHHmmss</maven.build.timestamp.format>
    <spring-boot.run.skip>false</spring-boot.run.skip>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <!-- The scenarios and partition tolerance strategies that FaultSuiteIT runs. .ci/long runs all of them. -->
    <faults.form>brief</faults.form>
    <faults.strategies>majority-quorum</faults.strategies>
    <faults.only/>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.processhub</groupId>
      <artifactId>processhub-spring-boot-starter</artifactId>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-webmvc</artifactId>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-actuator</artifactId>
    </dependency>
    <!-- Parses imported CSV files. -->
    <dependency>
      <groupId>de.siegmar</groupId>
      <artifactId>fastcsv</artifactId>
      <version>4.4.0</version>
    </dependency>
    <!-- For the discovery profile: finding members through a service registry, and routing requests to a monitor's member. -->
    <dependency>
      <groupId>org.springframework.cloud</groupId>
      <artifactId>spring-cloud-commons</artifactId>
    </dependency>
    <dependency>
      <groupId>org.springframework.cloud</groupId>
      <artifactId>spring-cloud-loadbalancer</artifactId>
    </dependency>
    <!-- For the database of the monitors and incidents. -->
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-jdbc</artifactId>
    </dependency>
    <dependency>
      <groupId>com.h2database</groupId>
      <artifactId>h2</artifactId>
    </dependency>
    <dependency>
      <groupId>org.postgresql</groupId>
      <artifactId>postgresql</artifactId>
      <scope>runtime</scope>
    </dependency>

    <!-- For testing the metrics that the Grafana dashboard in docs uses. -->
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-registry-prometheus</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-test</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework</groupId>
      <artifactId>spring-test</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.processhub</groupId>
      <artifactId>browser-tests</artifactId>
      <version>${project.version}</version>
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
          <!-- Some tests wait for a quorum, which favors more forks, but the first application start in each JVM takes as long as
               most other starts combined. -->
          <forkCount>2</forkCount>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifestEntries>
              <Add-Opens>${hazelcast.add-opens}</Add-Opens>
              <Add-Exports>${hazelcast.add-exports}</Add-Exports>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-maven-plugin</artifactId>
        <configuration>
          <jvmArguments>${processhub.jvm-flags}</jvmArguments>
        </configuration>
        <executions>
          <execution>
            <goals>
              <goal>repackage</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <!-- For tests that start members as separate processes. -->
            <sample.jar>${project.build.directory}/${project.build.finalName}.jar</sample.jar>
            <build.started>${maven.build.timestamp}</build.started>
            <faults.form>${faults.form}</faults.form>
            <faults.strategies>${faults.strategies}</faults.strategies>
            <faults.only>${faults.only}</faults.only>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Cluster tests mostly wait, so several run in parallel. The fault suite measures times and therefore runs alone. This
         profile is inactive when -Dit.test selects a test. -->
    <profile>
      <id>faults-apart</id>
      <activation>
        <property>
          <name>!it.test</name>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-failsafe-plugin</artifactId>
            <executions>
              <execution>
                <id>default</id>
                <configuration>
                  <forkCount>2</forkCount>
                  <excludes>
                    <exclude>**/FaultSuiteIT.java</exclude>
                    <exclude>**/IncidentIT.java</exclude>
                    <exclude>**/DeploymentIT.java</exclude>
                    <exclude>**/DurableIT.java</exclude>
                    <exclude>**/SlowMembersIT.java</exclude>
                    <exclude>**/RollingUpgradeIT.java</exclude>
                    <!-- Run by .ci/soak. -->
                    <exclude>**/PresetSoakIT.java</exclude>
                  </excludes>
                </configuration>
              </execution>
              <execution>
                <id>faults</id>
                <goals>
                  <goal>integration-test</goal>
                  <goal>verify</goal>
                </goals>
                <configuration>
                  <includes combine.self="override">
                    <include>**/FaultSuiteIT.java</include>
                    <include>**/IncidentIT.java</include>
                    <include>**/DeploymentIT.java</include>
                    <include>**/DurableIT.java</include>
                    <include>**/SlowMembersIT.java</include>
                    <include>**/RollingUpgradeIT.java</include>
                  </includes>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Runs the full fault suite instead of the short one. -->
    <profile>
      <id>faults</id>
      <properties>
        <faults.form>full</faults.form>
        <faults.strategies>static-quorum,majority-quorum</faults.strategies>
        <it.test>FaultSuiteIT</it.test>
        <excludedGroups>none</excludedGroups>
      </properties>
    </profile>
  </profiles>
</project>
