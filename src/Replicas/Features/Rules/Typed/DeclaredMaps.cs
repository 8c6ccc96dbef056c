using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Spaces;

namespace Hhs.Replicas;

/// <summary>The maps of a group that an app's class declares through its constructor parameters.</summary>
/// <remarks>The id of such a map follows from its name. So one instance of the class serves every space, even before the space has arrived.</remarks>
internal sealed class DeclaredMaps<T> where T : class
{
    private readonly (string Name, DeclaredMap Map)[] _maps;

    /// <param name="type">The class, which is <typeparamref name="T"/>. The attribute keeps its constructor in a trimmed app.</param>
    /// <param name="types">The source-generated JSON metadata of the item types; null to use reflection.</param>
    /// <exception cref="ArgumentException">The class declares no maps, or a constructor parameter is not a map.</exception>
    public DeclaredMaps([DynamicallyAccessedMembers(DeclaredMaps.Constructors)] Type type, JsonSerializerContext? types)
    {
        var constructor = type.GetConstructors() is [var only] && only.GetParameters().Length > 0 && !type.IsAbstract ? only
            : throw new ArgumentException($"{type.Name} needs one public constructor, whose parameters are the maps that the rules declare");
        _maps = [.. constructor.GetParameters().Select(parameter => (parameter.Name!, DeclaredMaps.MapOf(parameter, $"{type.Name}.{parameter.Name}", types)))];
        Maps = (T)constructor.Invoke(BindingFlags.DoNotWrapExceptions, null, [.. _maps.Select(each => each.Map.Member)], null);
    }

    public T Maps { get; }

    /// <summary>Returns the map that the class declares under a name, or null.</summary>
    public DeclaredMap? Find(string name) => Array.Find(_maps, each => each.Name == name).Map;

    /// <summary>Checks the app's text of the rules, if it has one, and returns the text to store.</summary>
    /// <exception cref="HhsException">The rules have a mistake, or the class does not fit them.</exception>
    public string? RequireFit(string? rules)
    {
        if (rules is null) return null;
        var book = RuleCalls.ReadRules(rules);
        return FindMisfit(book) is { } misfit ? throw HhsException.Invalid(misfit) : book.Text;
    }

    /// <summary>Describes the first map or property of the class that does not fit the rules. Returns null if all fit.</summary>
    public string? FindMisfit(RuleBook rules) => _maps.Select(each => FindMisfit(each.Name, each.Map, rules)).FirstOrDefault(misfit => misfit is not null);

    private static string? FindMisfit(string name, DeclaredMap map, RuleBook rules) => rules.Maps.TryGetValue(name, out var declared)
        ? ItemClassFit.FindMisfit(map.Item, map.Properties, name, declared)
        : $"{typeof(T).Name}.{name} is no map of the rules, which have {string.Join(", ", rules.Maps.Keys.Select(other => $"'{other}'"))}";
}

/// <summary>One map of a <see cref="DeclaredMaps{T}"/>.</summary>
/// <param name="Member">The <see cref="MapMember{T}"/>.</param>
/// <param name="Item">The JSON metadata of the item type.</param>
/// <param name="Properties">The stored properties of the item type.</param>
internal sealed record DeclaredMap(object Member, JsonTypeInfo Item, JsonPropertyInfo[] Properties);

/// <summary>Creates the map of a constructor parameter, whose item type is known only at run time.</summary>
internal static class DeclaredMaps
{
    public const DynamicallyAccessedMemberTypes Constructors = DynamicallyAccessedMemberTypes.PublicConstructors;

    /// <param name="parameter">The constructor's parameter.</param>
    /// <param name="path">The name of the parameter in error messages.</param>
    /// <param name="types">The source-generated JSON metadata of the item types; null to use reflection.</param>
    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = "All classes share one compiled form of the method, and a struct is refused first.")]
    public static DeclaredMap MapOf(ParameterInfo parameter, string path, JsonSerializerContext? types)
    {
        var type = parameter.ParameterType;
        if (!type.IsGenericType || type.GetGenericTypeDefinition() != typeof(MapMember<>))
            throw new ArgumentException($"{path} is a {type.Name}, but rules declare only maps: take MapMember<T>");
        var item = type.GenericTypeArguments[0];
        if (item.IsValueType && !RuntimeFeature.IsDynamicCodeSupported) throw new ArgumentException($"{path} needs a class for {item.Name} with NativeAOT");
        var typeInfo = types is null ? null : types.GetTypeInfo(item) ?? throw new ArgumentException($"{path} needs [JsonSerializable] for {item.Name}");
        var declare = typeof(DeclaredMaps).GetMethod(nameof(Declare), BindingFlags.NonPublic | BindingFlags.Static)!.MakeGenericMethod(item);
        return (DeclaredMap)declare.Invoke(null, BindingFlags.DoNotWrapExceptions, null, [parameter.Name, typeInfo], null)!;
    }

    private static DeclaredMap Declare<TItem>(string name, JsonTypeInfo? typeInfo) where TItem : notnull
    {
        var format = ItemSerializer<TItem>.Exact((JsonTypeInfo<TItem>?)typeInfo);
        ItemClassFit.RequireSupported(format);
        return new(new MapMember<TItem>(new RecordMember(GroupPayloads.MapId(name), name), format), format.TypeInfo, [.. format.StoredProperties]);
    }
}
