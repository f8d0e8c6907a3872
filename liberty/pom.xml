<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>io.dkron</groupId>
        <artifactId>dkron</artifactId>
        <version>${revision}</version>
    </parent>

    <artifactId>liberty</artifactId>
    <packaging>pom</packaging>
    <name>Dkron :: Distribution</name>
    <description>Liberty cut to our features, the EAR and bin/dkron, as one archive.</description>

    <properties>
        <dist.dir>${project.build.directory}/dkron</dist.dir>
        <dist.server>${dist.dir}/usr/servers/dkron</dist.server>
        <!-- Whether the build goes on meanwhile: ./test says so, whose next module takes longer. -->
        <dkron.trainingAside>false</dkron.trainingAside>
    </properties>

    <dependencies>
        <dependency>
            <!-- Only for the order: its folder is copied. -->
            <groupId>io.dkron</groupId>
            <artifactId>dkron-runtime</artifactId>
            <version>${project.version}</version>
            <type>pom</type>
            <scope>provided</scope>
        </dependency>
        <dependency>
            <groupId>io.dkron</groupId>
            <artifactId>dkron-ear</artifactId>
            <type>ear</type>
            <scope>provided</scope>
        </dependency>
        <dependency>
            <groupId>io.dkron</groupId>
            <artifactId>dkron-cli</artifactId>
            <scope>provided</scope>
        </dependency>
        <dependency>
            <groupId>io.dkron</groupId>
            <artifactId>dkron-brokers</artifactId>
            <version>${project.version}</version>
            <scope>provided</scope>
        </dependency>
        <dependency>
            <groupId>io.dkron</groupId>
            <artifactId>dkron-kubernetes</artifactId>
            <version>${project.version}</version>
            <scope>provided</scope>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <artifactId>maven-dependency-plugin</artifactId>
                <executions>
                    <execution>
                        <id>paths</id>
                        <phase>prepare-package</phase>
                        <goals>
                            <goal>properties</goal>
                        </goals>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <artifactId>maven-antrun-plugin</artifactId>
                <executions>
                    <execution>
                        <id>folder</id>
                        <phase>package</phase>
                        <goals>
                            <goal>run</goal>
                        </goals>
                        <configuration>
                            <target>
                                <property name="ear" value="${io.dkron:dkron-ear:ear}"/>
                                <property name="app" value="${dist.server}/apps/dkron.ear"/>
                                <!-- The runtime: copied once, then only what changed. -->
                                <sync todir="${dist.dir}/wlp" includeEmptyDirs="true">
                                    <fileset dir="${project.basedir}/runtime/target/wlp" defaultexcludes="false"/>
                                </sync>
                                <sync todir="${dist.dir}/bin">
                                    <fileset dir="${project.basedir}/src/dist/bin"/>
                                </sync>
                                <!-- So that an agent on Windows loads no code from the temporary folder. -->
                                <unzip src="${net.java.dev.jna:jna:jar}" dest="${dist.dir}/native">
                                    <patternset includes="com/sun/jna/win32-*/*.dll"/>
                                    <cutdirsmapper dirs="3"/>
                                </unzip>
                                <sync todir="${dist.dir}/lib">
                                    <fileset file="${io.dkron:dkron-cli:jar}"/>
                                    <fileset file="${info.picocli:picocli:jar}"/>
                                    <fileset file="${com.cronutils:cron-utils:jar}"/>
                                </sync>
                                <!-- Built again, they are the same to the JVM: it drops the class-data archive if a time differs. -->
                                <touch datetime="${project.build.outputTimestamp}" pattern="yyyy-MM-dd'T'HH:mm:ss'Z'">
                                    <fileset dir="${dist.dir}/lib"/>
                                </touch>
                                <sync todir="${dist.dir}/kubernetes">
                                    <fileset file="${project.basedir}/../dkron-kubernetes/target/dkron-kubernetes.jar"/>
                                    <fileset dir="${project.basedir}/../dkron-kubernetes/target/client"/>
                                </sync>
                                <sync todir="${dist.dir}/brokers">
                                    <fileset dir="${project.basedir}/../dkron-brokers/target/brokers"/>
                                </sync>
                                <exec executable="git" output="${dist.dir}/COMMIT" errorproperty="no.commit" failifexecutionfails="false">
                                    <arg line="rev-parse HEAD"/>
                                </exec>
                                <mkdir dir="${dist.dir}/plugins"/>
                                <copy todir="${dist.server}">
                                    <fileset dir="${project.basedir}/.." includes="server.xml,https.xml,https-clients.xml,microprofile.xml"/>
                                </copy>
                                <!-- Unpacked, so that nothing is unpacked at a start. -->
                                <delete dir="${app}"/>
                                <unzip src="${ear}" dest="${app}"/>
                                <!-- The launcher puts them on the class path. In the application, Liberty would search each at every start. -->
                                <move todir="${dist.dir}/lib" preservelastmodified="true">
                                    <fileset dir="${app}/lib" excludes="dkron-ejb-*,microprofile-health-*"/>
                                </move>
                                <checksum algorithm="SHA-256" totalproperty="build.sum">
                                    <fileset file="${ear}"/>
                                    <fileset dir="${dist.dir}/lib" includes="dkron-cli-*.jar,picocli-*.jar,cron-utils-*.jar"/>
                                    <!-- The archive and Liberty's caches also depend on its release and its features. -->
                                    <fileset dir="${dist.dir}/wlp/lib/versions" includes="openliberty.properties"/>
                                    <fileset dir="${dist.server}" includes="*.xml"/>
                                </checksum>
                                <echo file="${dist.server}/build.id" message="${build.sum}${line.separator}"/>
                                <chmod file="${dist.dir}/bin/dkron" perm="755"/>
                            </target>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.codehaus.mojo</groupId>
                <artifactId>exec-maven-plugin</artifactId>
                <executions>
                    <execution>
                        <id>notices</id>
                        <phase>package</phase>
                        <goals>
                            <goal>exec</goal>
                        </goals>
                        <configuration>
                            <skip>${dkron.skipArchives}</skip>
                            <executable>${java.home}/bin/java</executable>
                            <arguments>
                                <argument>src/build/Notices.java</argument>
                                <argument>${project.basedir}/..</argument>
                                <argument>${dist.dir}</argument>
                            </arguments>
                        </configuration>
                    </execution>
                    <execution>
                        <id>training</id>
                        <phase>package</phase>
                        <goals>
                            <goal>exec</goal>
                        </goals>
                        <configuration>
                            <skip>${dkron.skipTraining}</skip>
                            <async>${dkron.trainingAside}</async>
                            <executable>${dist.dir}/bin/dkron</executable>
                            <arguments>
                                <argument>optimize</argument>
                            </arguments>
                            <!-- Without an archive everything works, only slower: no reason to fail a build. -->
                            <successCodes>
                                <successCode>0</successCode>
                                <successCode>1</successCode>
                            </successCodes>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <artifactId>maven-assembly-plugin</artifactId>
                <executions>
                    <execution>
                        <id>archives</id>
                        <phase>package</phase>
                        <goals>
                            <goal>single</goal>
                        </goals>
                        <configuration>
                            <skipAssembly>${dkron.skipArchives}</skipAssembly>
                            <finalName>dkron-${project.version}</finalName>
                            <appendAssemblyId>false</appendAssemblyId>
                            <attach>false</attach>
                            <tarLongFileMode>posix</tarLongFileMode>
                            <descriptors>
                                <descriptor>src/build/archives.xml</descriptor>
                            </descriptors>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>
    <profiles>
        <profile>
            <!-- The .deb and the .rpm, beside the archives. -->
            <id>packages</id>
            <properties>
                <package.sources>${project.basedir}/src/package</package.sources>
                <!-- The machine that installs them trains for its own JDK. -->
                <dkron.skipTraining>true</dkron.skipTraining>
            </properties>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.codehaus.mojo</groupId>
                        <artifactId>exec-maven-plugin</artifactId>
                        <executions>
                            <execution>
                                <id>stage</id>
                                <phase>package</phase>
                                <goals>
                                    <goal>exec</goal>
                                </goals>
                                <configuration>
                                    <executable>${package.sources}/stage.sh</executable>
                                    <arguments>
                                        <argument>${dist.dir}</argument>
                                        <argument>${project.build.directory}/root</argument>
                                    </arguments>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                    <plugin>
                        <groupId>org.vafer</groupId>
                        <artifactId>jdeb</artifactId>
                        <version>${version.plugin.jdeb}</version>
                        <executions>
                            <execution>
                                <phase>package</phase>
                                <goals>
                                    <goal>jdeb</goal>
                                </goals>
                                <configuration>
                                    <skipPOMs>false</skipPOMs>
                                    <attach>false</attach>
                                    <deb>[[buildDir]]/dkron_[[version]]_all.deb</deb>
                                    <controlDir>${package.sources}/control</controlDir>
                                    <dataSet>
                                        <data>
                                            <type>directory</type>
                                            <src>${project.build.directory}/root</src>
                                            <excludes>lib/dkron/bin/*</excludes>
                                            <mapper>
                                                <type>perm</type>
                                                <prefix>/usr</prefix>
                                            </mapper>
                                        </data>
                                        <data>
                                            <type>file</type>
                                            <src>${dist.dir}/bin/dkron</src>
                                            <mapper>
                                                <type>perm</type>
                                                <prefix>/usr/lib/dkron/bin</prefix>
                                                <filemode>755</filemode>
                                            </mapper>
                                        </data>
                                        <data>
                                            <type>template</type>
                                            <paths>
                                                <path>/etc/dkron/plugins</path>
                                            </paths>
                                        </data>
                                        <data>
                                            <type>file</type>
                                            <src>${package.sources}/dkron.yml</src>
                                            <mapper>
                                                <type>perm</type>
                                                <prefix>/etc/dkron</prefix>
                                                <group>dkron</group>
                                                <filemode>640</filemode>
                                            </mapper>
                                        </data>
                                        <data>
                                            <type>link</type>
                                            <linkName>/usr/bin/dkron</linkName>
                                            <linkTarget>../lib/dkron/bin/dkron</linkTarget>
                                        </data>
                                    </dataSet>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                    <plugin>
                        <groupId>de.dentrassi.maven</groupId>
                        <artifactId>rpm</artifactId>
                        <version>${version.plugin.rpm}</version>
                        <executions>
                            <execution>
                                <phase>package</phase>
                                <goals>
                                    <goal>rpm</goal>
                                </goals>
                                <configuration>
                                    <packageName>dkron</packageName>
                                    <attach>false</attach>
                                    <skipSigning>true</skipSigning>
                                    <evalHostname>false</evalHostname>
                                    <summary>Distributed, fault-tolerant job scheduler</summary>
                                    <description>Cron for a cluster of machines.</description>
                                    <requires>
                                        <require>
                                            <name>jre-25-headless</name>
                                        </require>
                                        <require>
                                            <name>bash</name>
                                        </require>
                                        <require>
                                            <name>util-linux</name>
                                        </require>
                                        <require>
                                            <name>iproute</name>
                                        </require>
                                        <require>
                                            <name>procps</name>
                                        </require>
                                    </requires>
                                    <prerequisites>
                                        <prerequisite>
                                            <name>/usr/sbin/useradd</name>
                                        </prerequisite>
                                    </prerequisites>
                                    <rulesets>
                                        <ruleset>
                                            <id>command</id>
                                            <rules>
                                                <rule>
                                                    <when>
                                                        <suffix>/bin/dkron</suffix>
                                                    </when>
                                                    <mode>0755</mode>
                                                </rule>
                                            </rules>
                                        </ruleset>
                                    </rulesets>
                                    <entries>
                                        <entry>
                                            <name>/usr/lib/dkron</name>
                                            <directory>true</directory>
                                        </entry>
                                        <entry>
                                            <name>/usr/lib/dkron</name>
                                            <collect>
                                                <from>${project.build.directory}/root/lib/dkron</from>
                                            </collect>
                                            <ruleset>command</ruleset>
                                        </entry>
                                        <entry>
                                            <name>/usr/lib/systemd</name>
                                            <collect>
                                                <from>${project.build.directory}/root/lib/systemd</from>
                                                <directories>false</directories>
                                            </collect>
                                        </entry>
                                        <entry>
                                            <name>/usr/share</name>
                                            <collect>
                                                <from>${project.build.directory}/root/share</from>
                                                <directories>false</directories>
                                            </collect>
                                        </entry>
                                        <entry>
                                            <name>/usr/bin/dkron</name>
                                            <linkTo>../lib/dkron/bin/dkron</linkTo>
                                        </entry>
                                        <entry>
                                            <name>/etc/dkron/plugins</name>
                                            <directory>true</directory>
                                        </entry>
                                        <entry>
                                            <name>/etc/dkron/dkron.yml</name>
                                            <file>${package.sources}/dkron.yml</file>
                                            <group>dkron</group>
                                            <mode>0640</mode>
                                            <configuration>true</configuration>
                                            <noreplace>true</noreplace>
                                        </entry>
                                    </entries>
                                    <beforeInstallation>
                                        <file>${package.sources}/control/preinst</file>
                                    </beforeInstallation>
                                    <!-- Only then are the files of the old version gone. -->
                                    <afterTransaction>
                                        <file>${package.sources}/control/postinst</file>
                                    </afterTransaction>
                                    <beforeRemoval>
                                        <file>${package.sources}/control/prerm</file>
                                    </beforeRemoval>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>
    </profiles>
</project>
