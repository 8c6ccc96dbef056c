namespace Hhs.Actors.Collections;

/// <summary>Marks the text property that holds an item's version, by which <see cref="IReplicatedMap{T}.SaveAsync"/> merges a form.</summary>
/// <remarks>
/// It is filled wherever an item is read, and never stored. Its characters are safe in a URL, an ETag and a hidden field.
/// Source: docs/forms.md.
/// </remarks>
[AttributeUsage(AttributeTargets.Property | AttributeTargets.Field | AttributeTargets.Parameter)]
public sealed class VersionAttribute : Attribute;
