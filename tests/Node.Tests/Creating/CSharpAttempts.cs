using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.Set;
using Sample = Hhs.Node.Tests.Creating.CSharpSamples.Sample;

namespace Hhs.Node.Tests.Creating;

/// <summary>Finds the creating methods of a class by reflection, and calls each overload once for each of its options.</summary>
internal sealed class CSharpAttempts(CSharpSamples samples)
{
    public IEnumerable<Attempt> Of(object target)
    {
        IEnumerable<MethodInfo> methods = target.GetType().GetMethods(BindingFlags.Public | BindingFlags.Instance);
        if (target is SpaceHandle) methods = methods.Concat(typeof(SpaceCollections).GetMethods()).Where(method => HasPrefix(method, "Add"));
        return methods.Where(method => !HasPrefix(method, "Open", "Follow", "Join", "Take")).SelectMany(WithTypeArguments).Where(ReturnsObject)
            .SelectMany(method => Of(target, method));
    }

    private IEnumerable<Attempt> Of(object target, MethodInfo method)
    {
        var options = method.GetParameters().Where(parameter => !NoOptions.Contains(parameter.Name)).ToDictionary(parameter => parameter.Name!);
        foreach (var (name, parameter) in options)
        {
            foreach (var sample in samples.Of(parameter))
            {
                var given = new Dictionary<string, object> { [name] = sample.Value };
                if (sample.Needs is { } needed) given[needed] = samples.Of(options[needed]).Single().Value;
                bool isUnsupported = IsUnsupported(method, sample);
                yield return Call(sample.Option, given, isUnsupported ? [] : sample.Effects, isUnsupported || sample.IsRefused);
            }
        }
        if (options.ContainsKey("isPrivate") && options.TryGetValue("authority", out var authority))
            yield return Call("isPrivate and authority", new() { ["isPrivate"] = true, ["authority"] = samples.Of(authority).Single().Value }, [], true);
        if (options.ContainsKey("original") && method.GetParameters()[0].Name == "createPayload")
            yield return Call("original for a counter", new() { ["original"] = Attempt.Release, ["createPayload"] = CounterPayloads.Create("c") }, [], false);

        Attempt Call(string option, Dictionary<string, object> given, string[] effects, bool isRefused) =>
            new($"{target.GetType().Name}: {method} with {option}", () => CreateAsync(target, method, given), effects, isRefused);
    }

    // CreateAsync<THandle> has the same parameters for all types. Permissions objects and spaces hold their own permissions, and cannot be private.
    private static bool IsUnsupported(MethodInfo method, Sample sample) =>
        sample.Option is "isPrivate" or "authority" && (ResultOf(method) == typeof(SpaceHandle) || ResultOf(method) == typeof(CapabilitiesHandle));

    private async Task<string> CreateAsync(object target, MethodInfo method, Dictionary<string, object> given)
    {
        object?[] arguments = [.. method.GetParameters().Select(parameter => given.GetValueOrDefault(parameter.Name!) ?? Plain(parameter, target, given))];
        object created = method.Invoke(target, BindingFlags.DoNotWrapExceptions, null, arguments, null)!;
        if (created is Task task)
        {
            await task;
            created = method.ReturnType.GetProperty(nameof(Task<>.Result))!.GetValue(task)!;
        }
        return target is SpaceHandle space ? await Attempt.LastMemberAsync(space.Object) : await Attempt.StoredAsync(await HandleOfAsync(created));
    }

    // Returns the argument for a parameter that the attempt is not about.
    private object? Plain(ParameterInfo parameter, object target, Dictionary<string, object> given) => parameter.Name switch
    {
        "name" => samples.NewName(),
        "space" => target,
        "type" => Json.GetTypeInfo(typeof(string)),
        "create" or "createPayload" => SetPayloads.Create(new() { Seed = samples.NewName() }, forOriginals: given.ContainsKey("original")),
        "options" => samples.EmptyOptions(parameter.ParameterType),
        _ when parameter.ParameterType.IsValueType => Activator.CreateInstance(parameter.ParameterType),
        _ when parameter.IsOptional || new NullabilityInfoContext().Create(parameter).WriteState == NullabilityState.Nullable => null,
        _ => samples.Of(parameter).Single().Value,
    };

    private static async Task<ObjectHandle> HandleOfAsync(object created) => created switch
    {
        ObjectHandle handle => handle,
        IReplicatedMap<string> map => (await map.RecordAsync()).Object,
        IReplicatedList<string> list => (await list.Items.RecordAsync()).Object,
        IReplicatedLog<string> log => (await log.LogAsync()).Object,
        IReplicatedSpace<Shop> space => (await space.SpaceAsync()).Object,
        _ => (ObjectHandle)created.GetType().GetProperty(nameof(SetHandle.Object))!.GetValue(created)!,
    };

    private static IEnumerable<MethodInfo> WithTypeArguments(MethodInfo method)
    {
        if (!method.IsGenericMethodDefinition) return [method];
        if (method.GetGenericArguments() is not [var argument]) return [];
        if (argument.Name == "THandle") return typeof(SetHandle).Assembly.ExportedTypes.Where(IsTypedHandle).Select(handle => method.MakeGenericMethod(handle));
        return [method.MakeGenericMethod(method.Name.Contains("Space", StringComparison.Ordinal) ? typeof(Shop) : typeof(string))];
    }

    private static bool ReturnsObject(MethodInfo method) => !method.IsSpecialName && ResultOf(method) is var result
        && (result == typeof(ObjectHandle) || IsTypedHandle(result) || result.Name.StartsWith("IReplicated", StringComparison.Ordinal)
            || result.Name.Contains("Member", StringComparison.Ordinal) && HasPrefix(method, "Add"));

    private static bool IsTypedHandle(Type type) =>
        !type.IsAbstract && type.Name.EndsWith("Handle", StringComparison.Ordinal) && type.GetProperty(nameof(SetHandle.Object)) is not null;

    private static Type ResultOf(MethodInfo method) =>
        method.ReturnType.IsAssignableTo(typeof(Task)) && method.ReturnType.IsGenericType ? method.ReturnType.GenericTypeArguments[0] : method.ReturnType;

    private static bool HasPrefix(MethodInfo method, params string[] prefixes) =>
        prefixes.Any(prefix => method.Name.StartsWith(prefix, StringComparison.Ordinal));

    private static readonly string[] NoOptions = ["cancel", "create", "createPayload", "name", "space", "type", "types"];
    private static readonly JsonSerializerOptions Json = new() { TypeInfoResolver = new DefaultJsonTypeInfoResolver() };

    internal sealed record Shop(CounterMember Stock);
}
