using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Hhs.Replicas;

/// <summary>Makes deserialization keep the declared initial value of an <c>init</c> or <c>required</c> property that the stored item lacks.</summary>
/// <remarks>
/// Source-generated JSON code sets all such properties in one object initializer, so a missing one becomes false, 0 or null.
/// This class calls the constructor itself, and sets only the stored properties, as reflection-based deserialization does.
/// It uses only members that the generated code also uses, so trimming does not remove them.
/// </remarks>
internal static class InitializerDefaults
{
    /// <summary>
    /// Returns JSON metadata that keeps the initial values of missing properties.
    /// Use it only for deserializing, because it lacks the constructor's parameters and their attributes.
    /// </summary>
    public static JsonTypeInfo<T> ForReading<T>(JsonTypeInfo<T> type)
    {
        if (!IsNeeded(type, [])) return type;
        var options = new JsonSerializerOptions(type.Options) { TypeInfoResolver = type.Options.TypeInfoResolver!.WithAddedModifier(ReplaceInitializer) };
        return (JsonTypeInfo<T>)options.GetTypeInfo(typeof(T));
    }

    private static bool IsNeeded(JsonTypeInfo type, HashSet<Type> seen)
    {
        if (!seen.Add(type.Type)) return false;
        if (type.Properties.Any(IsInInitializer)) return true;
        return ItemOptions.TypesIn(type).Any(inner => type.Options.TryGetTypeInfo(inner, out var innerInfo) && IsNeeded(innerInfo, seen));
    }

    private static void ReplaceInitializer(JsonTypeInfo type)
    {
        // Leave the type unchanged if the generated code sets no property in an object initializer.
        // Also leave a struct without a declared constructor, because it has no initial values to keep.
        if (!type.Properties.Any(IsInInitializer) || type.ConstructorAttributeProvider is not ConstructorInfo constructor) return;
        foreach (var property in type.Properties.Where(IsInInitializer))
        {
            // Set the property through reflection, because the source-generated setter of an init property throws.
            if (property is { Set: not null, AttributeProvider: PropertyInfo member })
                property.Set = (item, value) => member.SetValue(item, value, BindingFlags.DoNotWrapExceptions, null, null, null);
        }
        if (constructor.GetParameters().Length > 0) DeferredConstructor.Install(type, constructor);
        else type.CreateObject = () => constructor.Invoke(BindingFlags.DoNotWrapExceptions, null, null, null);
    }

    private static bool IsInInitializer(JsonPropertyInfo property) => property.AssociatedParameter is { IsMemberInitializer: true };
}
