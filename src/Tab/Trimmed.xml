<linker>
  <!-- The page and its worker speak in literals. Without these marks nothing needs the converters for System.Text.Json. -->
  <assembly fullname="System.Text.Json">
    <type fullname="System.Text.Json.Serialization.JsonConverterAttribute"><attribute internal="RemoveAttributeInstances" /></type>
    <type fullname="System.Text.Json.Serialization.JsonDerivedTypeAttribute"><attribute internal="RemoveAttributeInstances" /></type>
    <type fullname="System.Text.Json.Serialization.JsonPolymorphicAttribute"><attribute internal="RemoveAttributeInstances" /></type>
    <type fullname="System.Text.Json.Serialization.JsonIgnoreAttribute"><attribute internal="RemoveAttributeInstances" /></type>
  </assembly>
  <!-- Only compilers and serializers read these. -->
  <assembly fullname="System.Private.CoreLib">
    <type fullname="System.CLSCompliantAttribute"><attribute internal="RemoveAttributeInstances" /></type>
    <type fullname="System.Diagnostics.CodeAnalysis.DoesNotReturnAttribute"><attribute internal="RemoveAttributeInstances" /></type>
    <type fullname="System.Diagnostics.CodeAnalysis.SetsRequiredMembersAttribute"><attribute internal="RemoveAttributeInstances" /></type>
    <type fullname="System.ObsoleteAttribute"><attribute internal="RemoveAttributeInstances" /></type>
    <type fullname="System.Runtime.CompilerServices.CompilerFeatureRequiredAttribute"><attribute internal="RemoveAttributeInstances" /></type>
    <type fullname="System.Runtime.CompilerServices.RequiredMemberAttribute"><attribute internal="RemoveAttributeInstances" /></type>
    <type fullname="System.Runtime.CompilerServices.TypeForwardedFromAttribute"><attribute internal="RemoveAttributeInstances" /></type>
    <type fullname="System.Runtime.Versioning.NonVersionableAttribute"><attribute internal="RemoveAttributeInstances" /></type>
  </assembly>
</linker>
