using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Hhs.Actors.Node;

namespace Hhs.Replicas;

/// <summary>Describes an item's classes by reflection, and refuses one that the trimmer has cut down.</summary>
/// <remarks>The trimmer removes each getter that no code calls. System.Text.Json would then leave out that property without an error.</remarks>
[UnconditionalSuppressMessage("Trimming", "IL2026", Justification = Reason)]
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = Reason)]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = Reason)]
internal sealed class ReflectionResolver : IJsonTypeInfoResolver
{
    private readonly DefaultJsonTypeInfoResolver _resolver =
        RuntimeFeature.IsDynamicCodeSupported ? new() : throw new NotSupportedException("a NativeAOT app must pass a JsonSerializerContext");

    /// <exception cref="HhsException">A part of the class is missing.</exception>
    public JsonTypeInfo GetTypeInfo(Type type, JsonSerializerOptions options)
    {
        JsonTypeInfo described;
        try
        {
            described = _resolver.GetTypeInfo(type, options);
        }
        catch (NotSupportedException) when (LackParameterNames(type.GetConstructors()))
        {
            throw Trimmed(type, "the names of its constructor's parameters");
        }
        catch (NotSupportedException) when (type.Namespace == "System.Collections.Immutable")
        {
            throw Trimmed(type, "the method that creates it");
        }
        for (var part = type; described.Kind == JsonTypeInfoKind.Object && part is not null; part = part.BaseType)
        {
            foreach (var field in part.GetFields(Declared))
            {
                if (FindTrimmedAccessor(described, part, field) is { } accessor) throw Trimmed(type, accessor);
            }
        }
        return described;
    }

    // The compiler gives each automatic property a getter. Its field is writable only if it also has a setter.
    private static string? FindTrimmedAccessor(JsonTypeInfo described, Type part, FieldInfo field)
    {
        if (!field.Name.StartsWith('<') || !field.Name.EndsWith(Suffix, StringComparison.Ordinal)) return null;
        string name = field.Name[1..^Suffix.Length];
        var property = part.GetProperty(name, Declared);
        if (property?.GetCustomAttribute<JsonIgnoreAttribute>() is { Condition: JsonIgnoreCondition.Always }) return null;
        if (property is { GetMethod: null, SetMethod.IsPublic: true }) return $"the getter of {name}";
        if (property is not { SetMethod: null, GetMethod: { IsPublic: true } getter } || !OnlyReadsField(getter)) return null;
        if (described.Properties.Any(each => each.AssociatedParameter is not null && (each.AttributeProvider as MemberInfo)?.Name == name)) return null;
        // A read-only field may have had "init". That is assumed only if the class shows other signs of trimming.
        return !field.IsInitOnly || LackParameterNames(part.GetMethods(Declared)) ? $"the setter of {name}" : null;
    }

    private static bool LackParameterNames(IEnumerable<MethodBase> methods) =>
        methods.SelectMany(method => method.GetParameters()).Any(parameter => string.IsNullOrEmpty(parameter.Name));

    // A getter such as "field ??= ..." writes its field itself.
    private static bool OnlyReadsField(MethodInfo getter) => getter.GetMethodBody()?.GetILAsByteArray() is [LoadThis, LoadField, _, _, _, _, Return];

    private static HhsException Trimmed(Type type, string part) => HhsException.Invalid(
        $"{type.Name} cannot be serialized by reflection, because trimming has removed {part}. "
        + "Pass the item's JsonTypeInfo from a JsonSerializerContext, such as AppJson.Default.Todo");

    private const BindingFlags Declared = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;
    private const string Suffix = ">k__BackingField";
    private const byte LoadThis = 0x02, LoadField = 0x7b, Return = 0x2a;
    private const string Reason = "The methods that take a type without its metadata warn of trimming, and this class looks for its effects.";
}
