using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.GrowSet;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Register;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Set;
using Hhs.Model.Types.Text;

namespace Hhs.Replicas;

/// <summary>Constants that all <see cref="SpaceShape{T}"/> types share.</summary>
internal static class SpaceShape
{
    public const string NeedsReflection = "A space's class is read by reflection. In a trimmed app, use the SpaceHandle of SpaceAsync(name).";
}

/// <summary>The members of a space that an app's class declares through its constructor parameters.</summary>
[RequiresUnreferencedCode(SpaceShape.NeedsReflection), RequiresDynamicCode(SpaceShape.NeedsReflection)]
internal sealed class SpaceShape<T> where T : class
{
    private readonly ConstructorInfo _constructor;
    private readonly JsonSerializerContext? _types;
    private readonly bool _isServed;
    private readonly (string[] Names, Kind Kind)[] _declared;   // Names holds the current name, followed by the former names.

    /// <param name="types">The source-generated JSON metadata of the item types; null to use reflection.</param>
    /// <param name="isServed">True for a space of an app's server, whose items have camelCase properties by default.</param>
    /// <exception cref="ArgumentException">The class declares no members, or a constructor parameter is not a member.</exception>
    public SpaceShape(JsonSerializerContext? types, bool isServed = false)
    {
        (_types, _isServed) = (types, isServed);
        _constructor = typeof(T).GetConstructors() is [var only] && only.GetParameters().Length > 0 && !typeof(T).IsAbstract ? only
            : throw new ArgumentException($"{typeof(T).Name} needs one public constructor, whose parameters are the members of the space");
        _declared = [.. _constructor.GetParameters().Select(parameter => (NamesOf(parameter), KindOf(parameter)))];
    }

    /// <summary>Adds the declared members that a space lacks, and returns all its members.</summary>
    public async Task<NamedMembers> AddMissingAsync(SpaceHandle space, CancellationToken cancel)
    {
        const string Advice = "run this version of the app there, and let the two nodes sync";
        var members = await NamedMembers.OfAsync(space, cancel).ConfigureAwait(false);
        if (MissingIn(members) is not [_, ..] missing) return members;
        Check(members);
        return await members.AddAsync(space, missing, Advice, cancel).ConfigureAwait(false);
    }

    /// <summary>Returns the names and create payloads of the declared members that a space lacks.</summary>
    public IReadOnlyList<(string Name, Literal.Map Create)> MissingIn(NamedMembers members) =>
    [
        .. _declared.Where(member => member.Kind.Create is not null && !member.Names.Any(members.Has))
            .Select(member => (member.Names[0], member.Kind.Create!(member.Names[0]))),
    ];

    /// <summary>
    /// Checks that the space's existing members have the types that the class declares.
    /// It runs before missing members are added, so that an incompatible version of the app adds none.
    /// </summary>
    /// <exception cref="HhsException">A member has a different type.</exception>
    private void Check(NamedMembers members)
    {
        foreach (var (names, kind) in _declared.Where(member => member.Names.Any(members.Has))) kind.Make(NameIn(members, names, kind), members);
    }

    /// <summary>Creates an instance of the class from a space that has all declared members.</summary>
    /// <exception cref="HhsException">A member has a different type.</exception>
    public T Make(NamedMembers members) => Construct(ArgumentsOf(members));

    /// <summary>Creates an instance of the class from the result of <see cref="ArgumentsOf"/>.</summary>
    public T Construct(object[] arguments) => (T)_constructor.Invoke(BindingFlags.DoNotWrapExceptions, null, arguments, null);

    /// <summary>Returns the declared members of a space, in the order of the constructor's parameters.</summary>
    public object[] ArgumentsOf(NamedMembers members) =>
        [.. _declared.Select(member => member.Kind.Make(NameIn(members, member.Names, member.Kind), members))];

    /// <summary>Returns the visitor's result for each result of <see cref="ArgumentsOf"/>. It is null for a member whose items have no class.</summary>
    public TResult?[] Visit<TResult>(ITypedMemberVisitor<TResult> visitor) where TResult : class =>
        [.. _declared.Select(member => (TResult?)member.Kind.Accept?.Invoke(visitor))];

    // Chooses among the current and former names of a renamed member.
    // It takes the oldest name that exists in the space, so that old and new versions of the app write to the same member.
    private static string NameIn(NamedMembers members, string[] names, Kind kind) => names.Length == 1 ? names[0]
        : names.LastOrDefault(name =>
            kind.Create is null ? members.CountersWithPrefix(name + CountersMember.Separator).Count > 0 : members.Has(name), names[0]);

    private static string[] NamesOf(ParameterInfo parameter)
    {
        // Reserve two characters. A counter in a group is named "Group/key", so the slash and a key of at least one character must also fit.
        const int UnitsMax = SpaceFormats.NameUnitsMax - 2;
        if (parameter.Name!.Length > UnitsMax) throw InvalidParameter(parameter, $"has a name of more than {UnitsMax} characters");
        var former = parameter.GetCustomAttribute<FormerNamesAttribute>() ?? typeof(T).GetProperty(parameter.Name)?.GetCustomAttribute<FormerNamesAttribute>();
        return [parameter.Name, .. former?.Names ?? []];
    }

    private Kind KindOf(ParameterInfo parameter)
    {
        var type = parameter.ParameterType;
        if (PlainKinds.TryGetValue(type, out var plain)) return plain;
        if (!type.IsGenericType || !GenericFactories.TryGetValue(type.GetGenericTypeDefinition(), out string? factoryName))
            throw InvalidParameter(parameter,
                $"is a {type.Name}: take MapMember<T>, ListMember<T>, LogMember<T>, {string.Join(", ", PlainKinds.Keys.Select(t => t.Name))}");
        var item = type.GenericTypeArguments[0];
        var typeInfo = _types is null ? null : _types.GetTypeInfo(item) ?? throw InvalidParameter(parameter, $"needs [JsonSerializable] for {item.Name}");
        var method = typeof(SpaceShape<T>).GetMethod(factoryName, BindingFlags.NonPublic | BindingFlags.Instance)!.MakeGenericMethod(item);
        return (Kind)method.Invoke(this, BindingFlags.DoNotWrapExceptions, null, [typeInfo], null)!;
    }

    private Kind MapOf<TItem>(JsonTypeInfo<TItem>? typeInfo) where TItem : notnull
    {
        var format = MapMember<TItem>.Checked(SerializerOf(typeInfo));
        return Of<RecordMember>(NewRecord, record => new MapMember<TItem>(record, format)) with { Accept = visitor => visitor.VisitMap(format) };
    }

    private Kind ListOf<TItem>(JsonTypeInfo<TItem>? typeInfo) where TItem : notnull
    {
        var format = SerializerOf(typeInfo).RequireNoVersion();
        return Of<ListMember>(SequencePayloads.Create, list => new ListMember<TItem>(list, format)) with { Accept = visitor => visitor.VisitList(format) };
    }

    private Kind LogOf<TItem>(JsonTypeInfo<TItem>? typeInfo) where TItem : notnull
    {
        var format = SerializerOf(typeInfo);
        return Of<LogMember>(LogPayloads.Create, log => new LogMember<TItem>(log, format)) with { Accept = visitor => visitor.VisitLog(format) };
    }

    private ItemSerializer<TItem> SerializerOf<TItem>(JsonTypeInfo<TItem>? typeInfo) where TItem : notnull =>
        new(_isServed ? ItemOptions.ForWeb(typeInfo) : typeInfo);

    private static Kind Of<TMember>(Func<string, Literal.Map> create, Func<TMember, object>? wrap = null) where TMember : SpaceMember =>
        new(create, (name, members) => wrap is null ? members.Find<TMember>(name)! : wrap(members.Find<TMember>(name)!));

    private static Literal.Map NewRecord(string seed) => RecordPayloads.Create(seed);

    private static ArgumentException InvalidParameter(ParameterInfo parameter, string why) => new($"{typeof(T).Name}.{parameter.Name} {why}");

    /// <summary>Describes one type of constructor parameter: how to create its member in the space, and how to build the argument.</summary>
    /// <param name="Create">
    /// Builds the member's create payload from a seed. Null for a set of counters, because each counter is added when its key is first used.
    /// </param>
    /// <param name="Make">Builds the constructor argument from the member's name.</param>
    private sealed record Kind(Func<string, Literal.Map>? Create, Func<string, NamedMembers, object> Make)
    {
        public Func<ITypedMemberVisitor<object>, object>? Accept { get; init; }
    }

    private static readonly Dictionary<Type, string> GenericFactories = new()
    {
        [typeof(ListMember<>)] = nameof(ListOf), [typeof(LogMember<>)] = nameof(LogOf), [typeof(MapMember<>)] = nameof(MapOf),
    };

    private static readonly Dictionary<Type, Kind> PlainKinds = new()
    {
        [typeof(CountersMember)] = new(null, (name, members) => new CountersMember(name, members)),
        [typeof(CounterMember)] = Of<CounterMember>(seed => CounterPayloads.Create(seed)),
        [typeof(GrowSetMember)] = Of<GrowSetMember>(seed => GrowSetPayloads.Create(seed, [])),
        [typeof(ListMember)] = Of<ListMember>(SequencePayloads.Create),
        [typeof(LogMember)] = Of<LogMember>(LogPayloads.Create),
        [typeof(RecordMember)] = Of<RecordMember>(NewRecord),
        [typeof(RegisterMember)] = Of<RegisterMember>(seed => RegisterPayloads.Create(seed, null)),
        [typeof(SetMember)] = Of<SetMember>(seed => SetPayloads.Create(new() { Seed = seed, AcceptRedundantAdd = true, AcceptRedundantDelete = true })),
        [typeof(TextMember)] = Of<TextMember>(seed => TextPayloads.Create(seed)),
    };
}
