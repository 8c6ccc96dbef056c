namespace Hhs.Actors.Collections;

/// <summary>
/// Marks the string property that receives an item's version when the item is read.
/// <see cref="IReplicatedMap{T}.SaveAsync"/> uses that version to find what the user changed in an edit form, and merges only those changes.
/// </summary>
/// <remarks>
/// Every read fills the property, and it is never stored. Its characters are safe in a URL, an ETag and a hidden form field.
/// Logs also fill it, and so do the maps in a space.
/// A list in a space refuses a class that has such a property.
/// In a class that is nested in an item, the property stays null. Source: docs/data/forms.md.
/// </remarks>
[AttributeUsage(AttributeTargets.Property | AttributeTargets.Field | AttributeTargets.Parameter)]
public sealed class VersionAttribute : Attribute;
