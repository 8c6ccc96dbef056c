<linker>
  <!-- The page and its worker speak in literals. Without these marks nothing needs the converters for System.Text.Json. -->
  <assembly fullname="System.Text.Json">
    <type fullname="System.Text.Json.Serialization.JsonConverterAttribute"><attribute internal="RemoveAttributeInstances" /></type>
    <type fullname="System.Text.Json.Serialization.JsonDerivedTypeAttribute"><attribute internal="RemoveAttributeInstances" /></type>
    <type fullname="System.Text.Json.Serialization.JsonPolymorphicAttribute"><attribute internal="RemoveAttributeInstances" /></type>
    <type fullname="System.Text.Json.Serialization.JsonIgnoreAttribute"><attribute internal="RemoveAttributeInstances" /></type>
  </assembly>
</linker>
