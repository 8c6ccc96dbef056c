<linker>
  <!-- The page and its worker speak in literals. Without these marks nothing needs the converters for System.Text.Json. -->
  <assembly fullname="System.Text.Json">
    <type fullname="System.Text.Json.Serialization.JsonConverterAttribute"><attribute internal="RemoveAttributeInstances" /></type>
    <type fullname="System.Text.Json.Serialization.JsonDerivedTypeAttribute"><attribute internal="RemoveAttributeInstances" /></type>
    <type fullname="System.Text.Json.Serialization.JsonPolymorphicAttribute"><attribute internal="RemoveAttributeInstances" /></type>
    <type fullname="System.Text.Json.Serialization.JsonIgnoreAttribute"><attribute internal="RemoveAttributeInstances" /></type>
  </assembly>
  <!-- Only compilers and editors read these attributes, but the trimmer keeps them by default. -->
  <assembly fullname="System.Private.CoreLib">
    <type fullname="System.ComponentModel.EditorBrowsableAttribute"><attribute internal="RemoveAttributeInstances" /></type>
    <type fullname="System.Runtime.CompilerServices.ExtensionAttribute"><attribute internal="RemoveAttributeInstances" /></type>
    <type fullname="System.Runtime.CompilerServices.IsReadOnlyAttribute"><attribute internal="RemoveAttributeInstances" /></type>
    <type fullname="System.Runtime.CompilerServices.NullableAttribute"><attribute internal="RemoveAttributeInstances" /></type>
    <type fullname="System.Runtime.CompilerServices.NullableContextAttribute"><attribute internal="RemoveAttributeInstances" /></type>
    <type fullname="System.Runtime.CompilerServices.TupleElementNamesAttribute"><attribute internal="RemoveAttributeInstances" /></type>
  </assembly>
</linker>
