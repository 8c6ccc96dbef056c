<!-- Turns a sample's project file into one that needs no checkout: packages in place of projects, and each with its version. -->
<xsl:stylesheet version="1.0" xmlns:xsl="http://www.w3.org/1999/XSL/Transform">
  <xsl:output omit-xml-declaration="yes" indent="yes" />
  <xsl:param name="ours" />
  <!-- NAME=VERSION NAME=VERSION ... -->
  <xsl:param name="others" />

  <xsl:template match="@*|node()">
    <xsl:copy><xsl:apply-templates select="@*|node()" /></xsl:copy>
  </xsl:template>

  <xsl:template match="Project/PropertyGroup[1]">
    <xsl:copy><xsl:apply-templates select="@*|node()" /><HhsUsings>true</HhsUsings></xsl:copy>
  </xsl:template>

  <xsl:template match="ProjectReference">
    <PackageReference Include="Hhs.{substring-before(substring-after(@Include, '/Hhs.'), '.csproj')}" Version="{$ours}" />
  </xsl:template>

  <xsl:template match="PackageReference">
    <xsl:copy>
      <xsl:copy-of select="@*" />
      <xsl:attribute name="Version"><xsl:value-of select="substring-before(substring-after(concat(' ', $others, ' '), concat(' ', @Include, '=')), ' ')" /></xsl:attribute>
    </xsl:copy>
  </xsl:template>

  <!-- An import goes with the comment above it. The writer indents the rest anew. -->
  <xsl:template match="Import | comment()[following-sibling::*[1][self::Import]] | text()[not(normalize-space())]" />
</xsl:stylesheet>
