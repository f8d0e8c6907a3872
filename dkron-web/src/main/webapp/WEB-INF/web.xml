<?xml version="1.0" encoding="UTF-8"?>
<web-app xmlns="https://jakarta.ee/xml/ns/jakartaee" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="https://jakarta.ee/xml/ns/jakartaee https://jakarta.ee/xml/ns/jakartaee/web-app_6_1.xsd" version="6.1">
    <!-- Without these two parameters MyFaces creates a session and a cookie for each visitor, although the views are stateless. -->
    <context-param>
        <param-name>jakarta.faces.STATE_SAVING_METHOD</param-name>
        <param-value>client</param-value>
    </context-param>
    <context-param>
        <param-name>org.apache.myfaces.FLASH_SCOPE_DISABLED</param-name>
        <param-value>true</param-value>
    </context-param>
    <!-- No library brings a faces-config.xml, and the search for one reads every jar on the class path. -->
    <context-param>
        <param-name>org.apache.myfaces.INITIALIZE_SKIP_JAR_FACES_CONFIG_SCAN</param-name>
        <param-value>true</param-value>
    </context-param>
    <servlet>
        <servlet-name>faces</servlet-name>
        <servlet-class>jakarta.faces.webapp.FacesServlet</servlet-class>
        <load-on-startup>1</load-on-startup>
    </servlet>
    <servlet-mapping>
        <servlet-name>faces</servlet-name>
        <url-pattern>*.xhtml</url-pattern>
    </servlet-mapping>
</web-app>
