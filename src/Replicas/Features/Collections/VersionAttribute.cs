namespace Hhs.Actors.Collections;

/// <summary>Marks the string property that receives an item's version, which <see cref="IReplicatedMap{T}.SaveAsync"/> uses to merge a form.</summary>
/// <remarks>
/// Every read fills the property, and it is never stored. Its characters are safe in a URL, an ETag and a hidden form field.
/// Logs and the maps in a space also fill it. A list in a space refuses a class that has such a property.
/// In a nested class, the property stays null. Source: docs/forms.md.
/// </remarks>
[AttributeUsage(AttributeTargets.Property | AttributeTargets.Field | AttributeTargets.Parameter)]
public sealed class VersionAttribute : Attribute;
