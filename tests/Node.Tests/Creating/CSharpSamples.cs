using System.Reflection;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Set;
using Hhs.Model.Types.Space;
using Hhs.Replicas;

namespace Hhs.Node.Tests.Creating;

/// <summary>A value for each option of the C# calls, with the trace that it must leave in the created object.</summary>
internal sealed class CSharpSamples(AuthorityRules rules, PublicKey creator)
{
    public static readonly Dictionary<string, string[]> Capabilities = new() { ["write"] = [] };
    public static readonly Dictionary<string, IReadOnlyList<string>> SpaceCapabilities = new() { ["write"] = [] };

    private readonly PublicKey _other = SecretKey.Generate(SystemRandom.Instance).PublicKey;
    private int _seeds;

    /// <summary>Returns the samples of a parameter: one for a plain value, and several for each property of an options record.</summary>
    public IEnumerable<Sample> Of(ParameterInfo parameter)
    {
        var type = parameter.ParameterType;
        if (type == typeof(SetOptions) || type == typeof(Func<SetOptions, SetOptions>)) return OfRecord(type, NewSet, SetSamples);
        if (type == typeof(SpaceOptions) || type == typeof(Func<SpaceOptions, SpaceOptions>)) return OfRecord(type, NewSpace, SpaceSamples);
        return [OfValue(parameter.Name!, type)];
    }

    /// <summary>Returns options of a parameter's type that set nothing. A callback returns a new record, as an app's callback may.</summary>
    public object? EmptyOptions(Type type) =>
        type == typeof(SetOptions) || type == typeof(Func<SetOptions, SetOptions>) ? AsParameter(type, NewSet())
        : type == typeof(SpaceOptions) || type == typeof(Func<SpaceOptions, SpaceOptions>) ? AsParameter(type, NewSpace()) : null;

    public string NewName() => $"object {++_seeds}";

    private Sample OfValue(string name, Type type) => name switch
    {
        "authority" => new(name, rules, [rules.CapabilityRef, Attempt.NeedsWrite]),
        "capabilities" => new(name, Capabilities, [Attempt.DefinesWrite]),
        "forOriginals" => new(name, true, [Attempt.ForOriginals]),
        "initial" => new(name, Initials.First(type.IsInstanceOfType), ["\"4711\""]),
        "isOpen" => new(name, true, ["\"open\":true"]) { Needs = "schema" },
        "isPrivate" => new(name, true, [Attempt.Encrypted]),
        "original" => new(name, Attempt.Release, [Attempt.Release]),
        "requires" => new(name, new Dictionary<string, string> { ["all"] = "write" }, [Attempt.NeedsWrite]),
        "schema" => new(name, new Dictionary<string, FieldRule> { ["title"] = new("string") }, ["\"title\":{\"type\":\"string\"}"]),
        "seed" => new(name, $"fixed {NewName()}", [Attempt.Seeded]),
        _ => throw new InvalidOperationException($"the option '{name}' has no sample: add one here"),
    };

    private IEnumerable<Sample> SetSamples(string property, SetOptions set) => property switch
    {
        nameof(set.Seed) => [new(property, set with { Seed = $"fixed {set.Seed}" }, [Attempt.Seeded])],
        nameof(set.InitialElements) => [new(property, set with { InitialElements = ["4711"] }, ["\"4711\""])],
        nameof(set.ContentType) => [new(property, set with { ContentType = CounterType.Id }, [CounterType.Id])],
        nameof(set.AcceptRedundantAdd) => [new(property, set with { AcceptRedundantAdd = false }, ["\"acceptRedundantAdd\":false"])],
        nameof(set.AcceptRedundantDelete) => [new(property, set with { AcceptRedundantDelete = true }, ["\"acceptRedundantDelete\":true"])],
        nameof(set.AcceptUpdateForDeleted) =>
        [
            new(property, set with { AcceptUpdateForDeleted = true, ContentType = CounterType.Id }, ["\"acceptUpdateForDeleted\":true"]),
        ],
        nameof(set.SupportBarrierAdd) => [new(property, set with { SupportBarrierAdd = true }, ["\"supportBarrierAdd\":true"])],
        nameof(set.SupportBarrierDelete) => [new(property, set with { SupportBarrierDelete = true }, ["\"supportBarrierDelete\":true"])],
        nameof(set.Authority) => [new(property, set with { Authority = rules }, [rules.CapabilityRef, Attempt.NeedsWrite])],
        _ => throw new InvalidOperationException($"SetOptions.{property} has no sample: add one here"),
    };

    private IEnumerable<Sample> SpaceSamples(string property, SpaceOptions space)
    {
        var guarded = space with { Capabilities = SpaceCapabilities };
        var requires = new Dictionary<string, string> { ["all"] = "write" };
        return property switch
        {
            nameof(space.Seed) => [new(property, space with { Seed = $"fixed {space.Seed}" }, [Attempt.Seeded])],
            nameof(space.Creators) => [new(property, space with { Creators = [creator, _other] }, [$"{_other.KeyId}"])],
            nameof(space.SealAuthority) => [new(property, space with { SealAuthority = _other.KeyId }, [$"\"sealAuthority\":\"{_other.KeyId}\""])],
            nameof(space.HasNoSealAuthority) =>
            [
                new(property, space with { HasNoSealAuthority = true }, ["\"sealAuthority\":\"none\""]),
                new(property, space with { HasNoSealAuthority = true, SealAuthority = _other.KeyId }, ["\"sealAuthority\":\"none\""]),
            ],
            nameof(space.Capabilities) => [new(property, guarded, [Attempt.DefinesWrite])],
            nameof(space.EnrollCapability) =>
            [
                new(property, guarded with { EnrollCapability = "write" }, ["\"enrollCapability\":\"write\""]),
                new(property, space with { EnrollCapability = "write" }, ["needs Capabilities"]) { IsRefused = true },
            ],
            nameof(space.Requires) =>
            [
                new(property, guarded with { Requires = requires }, ["\"transact\":\"write\""]),
                new(property, space with { Requires = requires }, ["needs capabilities"]) { IsRefused = true },
            ],
            _ => throw new InvalidOperationException($"SpaceOptions.{property} has no sample: add one here"),
        };
    }

    private static IEnumerable<Sample> OfRecord<T>(Type parameter, Func<T> create, Func<string, T, IEnumerable<Sample>> samplesOf) where T : class =>
        typeof(T).GetProperties().SelectMany(property => samplesOf(property.Name, create()))
            .Select(sample => sample with { Value = AsParameter(parameter, (T)sample.Value) });

    private static object AsParameter<T>(Type parameter, T options) where T : class => parameter == typeof(T) ? options : (Func<T, T>)(_ => options);

    private SetOptions NewSet() => new() { Seed = NewName() };

    private SpaceOptions NewSpace() => new() { Seed = NewName(), Creators = [creator] };

    private static readonly object[] Initials = [4711L, (Literal)"4711", Literal.Map.Of(("title", "4711")), new Literal[] { "4711" }, (string[])["4711"]];

    /// <summary>The value of one option, and the texts that the created object or the refusal must contain.</summary>
    internal sealed record Sample(string Option, object Value, string[] Effects)
    {
        public bool IsRefused { get; init; }

        /// <summary>Another parameter that must be given with this one.</summary>
        public string? Needs { get; init; }
    }
}
