using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Hhs.Actors.Collections;

/// <summary>Keeps the initial value of an <c>init</c> or <c>required</c> property that a stored item lacks.</summary>
/// <remarks>
/// Generated JSON code sets all such properties in one object initializer, so a missing one becomes false, 0 or null.
/// This class calls the constructor itself, and sets only the stored properties, as reflection does.
/// It uses only members that the generated code names, so they are present in a trimmed app.
/// </remarks>
internal static class InitializerDefaults
{
    /// <summary>
    /// Returns the metadata for deserializing a type. It lacks the constructor's parameters and their attributes, so use it for nothing else.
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
        // A struct without a declared constructor has no initial values.
        if (!type.Properties.Any(IsInInitializer) || type.ConstructorAttributeProvider is not ConstructorInfo constructor) return;
        foreach (var property in type.Properties.Where(IsInInitializer))
        {
            // The generated setter of an init property throws.
            if (property is { Set: not null, AttributeProvider: PropertyInfo member })
                property.Set = (item, value) => member.SetValue(item, value, BindingFlags.DoNotWrapExceptions, null, null, null);
        }
        if (constructor.GetParameters().Length > 0) DeferredConstructor.Install(type, constructor);
        else type.CreateObject = () => constructor.Invoke(BindingFlags.DoNotWrapExceptions, null, null, null);
    }

    private static bool IsInInitializer(JsonPropertyInfo property) => property.AssociatedParameter is { IsMemberInitializer: true };
}
