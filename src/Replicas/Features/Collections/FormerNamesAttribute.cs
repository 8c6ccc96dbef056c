namespace Hhs.Actors.Collections;

/// <summary>Names that a property of an item had in earlier versions of the app: items that have only those are read, too.</summary>
/// <remarks>
/// What is written has the new name, which earlier versions of the app do not know. As long as somebody uses one, keep the old name with
/// <see cref="System.Text.Json.Serialization.JsonPropertyNameAttribute"/> instead.
/// </remarks>
/// <param name="names">The names as they were stored, the latest first.</param>
[AttributeUsage(AttributeTargets.Property | AttributeTargets.Field | AttributeTargets.Parameter)]
public sealed class FormerNamesAttribute(params string[] names) : Attribute
{
    /// <summary>The names.</summary>
    public IReadOnlyList<string> Names { get; } = names;
}
