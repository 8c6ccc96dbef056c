<linker>
  <!-- Only compilers and editors read these attributes, but the trimmer keeps them by default. src/Tab uses this list too. -->
  <!-- CompilerGeneratedAttribute must stay, because a query recognizes stored properties by it. -->
  <assembly fullname="System.Private.CoreLib">
    <type fullname="System.ComponentModel.EditorBrowsableAttribute"><attribute internal="RemoveAttributeInstances" /></type>
    <type fullname="System.Runtime.CompilerServices.ExtensionAttribute"><attribute internal="RemoveAttributeInstances" /></type>
    <type fullname="System.Runtime.CompilerServices.IsReadOnlyAttribute"><attribute internal="RemoveAttributeInstances" /></type>
    <type fullname="System.Runtime.CompilerServices.NullableAttribute"><attribute internal="RemoveAttributeInstances" /></type>
    <type fullname="System.Runtime.CompilerServices.NullableContextAttribute"><attribute internal="RemoveAttributeInstances" /></type>
    <type fullname="System.Runtime.CompilerServices.TupleElementNamesAttribute"><attribute internal="RemoveAttributeInstances" /></type>
  </assembly>
</linker>
