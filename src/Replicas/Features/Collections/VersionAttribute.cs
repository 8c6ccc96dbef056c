namespace Hhs.Actors.Collections;

/// <summary>Marks the text property that holds an item's version, by which <see cref="IReplicatedMap{T}.SaveAsync"/> merges a form.</summary>
/// <remarks>
/// It is filled wherever an item is read, and never stored. Its characters are safe in a URL, an ETag and a hidden field.
/// Logs and a space's maps fill it, too. A space's list refuses a class that has one. In a nested class it stays null. Source: docs/forms.md.
/// </remarks>
[AttributeUsage(AttributeTargets.Property | AttributeTargets.Field | AttributeTargets.Parameter)]
public sealed class VersionAttribute : Attribute;
