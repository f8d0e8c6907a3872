<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>io.dkron</groupId>
        <artifactId>dkron</artifactId>
        <version>${revision}</version>
    </parent>

    <artifactId>dkron-core</artifactId>
    <packaging>jar</packaging>
    <name>Dkron :: Core</name>
    <description>Domain, schedules, engine and SPIs. No Jakarta, no I/O, no clock of its own.</description>

    <properties>
        <!-- How many new seeds the simulation tries; 0: a few, and the same each time. -->
        <dkron.simulation.seeds>0</dkron.simulation.seeds>
        <!-- How many in profile long. Unlike the property above, it does not reach the simulation of Raft. -->
        <dkron.simulation.longSeeds>1000</dkron.simulation.longSeeds>
    </properties>

    <dependencies>
        <dependency>
            <groupId>io.dkron</groupId>
            <artifactId>dkron-schedule</artifactId>
        </dependency>
        <dependency>
            <groupId>com.fasterxml.jackson.core</groupId>
            <artifactId>jackson-core</artifactId>
        </dependency>
        <dependency>
            <groupId>com.google.re2j</groupId>
            <artifactId>re2j</artifactId>
        </dependency>
        <dependency>
            <groupId>org.bouncycastle</groupId>
            <artifactId>bcpkix-jdk18on</artifactId>
        </dependency>
        <dependency>
            <groupId>org.snakeyaml</groupId>
            <artifactId>snakeyaml-engine</artifactId>
        </dependency>
        <dependency>
            <groupId>com.cronutils</groupId>
            <artifactId>cron-utils</artifactId>
            <!-- The cross-check of firing times; the engine does not need it. -->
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
        </dependency>
        <dependency>
            <groupId>org.awaitility</groupId>
            <artifactId>awaitility</artifactId>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <artifactId>maven-surefire-plugin</artifactId>
                <configuration>
                    <systemPropertyVariables>
                        <dkron.simulation.seeds>${dkron.simulation.seeds}</dkron.simulation.seeds>
                    </systemPropertyVariables>
                </configuration>
            </plugin>
            <plugin>
                <artifactId>maven-jar-plugin</artifactId>
                <executions>
                    <execution>
                        <!-- Fakes and contracts that other modules' tests build on. -->
                        <goals>
                            <goal>test-jar</goal>
                        </goals>
                        <configuration>
                            <!-- Maven resolves this jar even with maven.test.skip, so it must exist then, if empty. -->
                            <skip>false</skip>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <profile>
            <id>long</id>
            <properties>
                <dkron.simulation.seeds>${dkron.simulation.longSeeds}</dkron.simulation.seeds>
            </properties>
        </profile>
    </profiles>
</project>
