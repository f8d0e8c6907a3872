<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>io.dkron</groupId>
        <artifactId>dkron</artifactId>
        <version>1.0.0-SNAPSHOT</version>
    </parent>

    <artifactId>dkron-spring-boot-starter</artifactId>
    <name>Dkron :: Spring Boot starter</name>
    <description>Runs methods of Spring beans as jobs, on Spring Boot 3 and 4.</description>

    <properties>
        <dkron.tests.forks>1</dkron.tests.forks>
    </properties>

    <dependencies>
        <dependency>
            <groupId>io.dkron</groupId>
            <artifactId>dkron-worker</artifactId>
            <version>${project.version}</version>
        </dependency>
        <dependency>
            <!-- The application chooses the version. No BOM is imported: every build of this repository would download it. -->
            <groupId>org.springframework.boot</groupId>
            <artifactId>spring-boot-autoconfigure</artifactId>
            <version>${version.spring-boot3}</version>
            <scope>provided</scope>
        </dependency>
        <dependency>
            <!-- Health in Spring Boot 3. -->
            <groupId>org.springframework.boot</groupId>
            <artifactId>spring-boot-actuator</artifactId>
            <version>${version.spring-boot3}</version>
            <scope>provided</scope>
        </dependency>
        <dependency>
            <!-- Health in Spring Boot 4. -->
            <groupId>org.springframework.boot</groupId>
            <artifactId>spring-boot-health</artifactId>
            <version>${version.spring-boot4}</version>
            <scope>provided</scope>
            <exclusions>
                <exclusion>
                    <groupId>*</groupId>
                    <artifactId>*</artifactId>
                </exclusion>
            </exclusions>
        </dependency>
        <dependency>
            <groupId>io.dkron</groupId>
            <artifactId>dkron-worker-test</artifactId>
            <version>${project.version}</version>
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
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <artifactId>maven-jar-plugin</artifactId>
                <configuration>
                    <archive>
                        <manifestEntries>
                            <Automatic-Module-Name>io.dkron.spring</Automatic-Module-Name>
                        </manifestEntries>
                    </archive>
                </configuration>
            </plugin>
        </plugins>
    </build>
</project>
