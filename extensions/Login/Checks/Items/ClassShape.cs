using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Hhs.Actors.Collections;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>The properties of a class, as <see cref="ItemValidator"/> and <see cref="RoundTripComparer"/> need them. It is immutable.</summary>
internal sealed class ClassShape
{
    private readonly HashSet<string> _currentNames;

    /// <param name="type">The JSON metadata of the class.</param>
    /// <param name="formerNamesOf">Returns the former names of a property, the latest first.</param>
    public ClassShape(JsonTypeInfo type, Func<string, IReadOnlyList<string>> formerNamesOf)
    {
        var nullability = new NullabilityInfoContext();
        _currentNames = type.Properties.Select(property => property.Name).ToHashSet(StringComparer.Ordinal);
        HasExtensionData = type.Properties.Any(property => property.IsExtensionData);
        var serialized = type.Properties.Where(IsSerialized);
        Properties = [.. serialized.Select(property => new PropertyShape(property, type, formerNamesOf(property.Name), nullability))];
    }

    /// <summary>The properties that are serialized, including computed ones.</summary>
    public IReadOnlyList<PropertyShape> Properties { get; }

    /// <summary>True if the class collects unknown properties, so that the check sees them.</summary>
    public bool HasExtensionData { get; }

    /// <summary>Returns true if the class has a property of this name in any letter case, even one that is not serialized.</summary>
    public bool Declares(string name) => _currentNames.Contains(name, StringComparer.OrdinalIgnoreCase);

    /// <summary>Returns the names under which an object stores a property, in any letter case. The current name comes before former names.</summary>
    public List<string> StoredNamesOf(PropertyShape property, Literal.Map value)
    {
        var found = new List<string>();
        foreach (string name in property.Names)
        {
            // A former name that another property has now is only a fallback.
            if (found.Count > 0 && _currentNames.Contains(name)) continue;
            foreach (var (stored, _) in value.Entries)
            {
                if (stored == name || (stored.Equals(name, StringComparison.OrdinalIgnoreCase) && !_currentNames.Contains(stored))) found.Add(stored);
            }
        }
        return found;
    }

    // The check cannot see a property without a getter, so such a property counts as unknown.
    private static bool IsSerialized(JsonPropertyInfo property) => property is { IsExtensionData: false, Get: not null } && !property.Has<VersionAttribute>();
}

/// <summary>A property of a class, with the facts about it that need reflection.</summary>
internal sealed class PropertyShape(JsonPropertyInfo json, JsonTypeInfo owner, IReadOnlyList<string> formerNames, NullabilityInfoContext nullability)
{
    public JsonPropertyInfo Json { get; } = json;

    /// <summary>The current name, followed by the former names.</summary>
    public string[] Names { get; } = [json.Name, .. formerNames];

    /// <summary>True if deserializing ignores the stored value.</summary>
    public bool IsComputed { get; } = json is { Set: null, AssociatedParameter: null }
        && json.Options.GetTypeInfo(json.PropertyType).Kind is JsonTypeInfoKind.None or JsonTypeInfoKind.Object;

    /// <summary>True if the property is marked as required, and C# writers never leave it out.</summary>
    public bool IsRequired { get; } = (json.Has<RequiredMemberAttribute>() || json.Has<JsonRequiredAttribute>())
        && !json.IsGetNullable
        && !json.Has<JsonIgnoreAttribute>()
        && json.Options.DefaultIgnoreCondition != JsonIgnoreCondition.WhenWritingDefault;

    /// <summary>True if <see cref="JsonNumberHandlingAttribute"/> on the property or its class allows NaN and infinities.</summary>
    public bool AllowsNonFinite { get; } = (json.NumberHandling ?? owner.NumberHandling)?.HasFlag(JsonNumberHandling.AllowNamedFloatingPointLiterals) == true;

    /// <summary>The nullable annotations of the property's type. System.Text.Json does not know those of a collection's elements.</summary>
    public NullabilityInfo? Nullability { get; } = json.AttributeProvider switch
    {
        PropertyInfo member => nullability.Create(member),
        FieldInfo member => nullability.Create(member),
        _ => null,
    };

    /// <summary>Returns true for one of <see cref="Names"/>, also in camelCase, which <c>HhsPeer</c> writes to every collection of a server.</summary>
    public bool IsSpelled(string stored) => Names.Any(name => stored == name || stored == JsonNamingPolicy.CamelCase.ConvertName(name));
}
