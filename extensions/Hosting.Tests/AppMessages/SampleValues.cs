using System.Collections;
using System.Numerics;
using System.Reflection;
using System.Text.Json;
using Hhs.Actors.Attachments;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Counter;
using Hhs.Replicas;

namespace Hhs.Hosting.Tests.AppMessages;

/// <summary>Builds a value of any of Hhs's data types by reflection.</summary>
/// <param name="isFull">Whether each member gets a value other than its default. Otherwise flags, numbers and optional members get their defaults.</param>
internal sealed class SampleValues(bool isFull)
{
    public static readonly Type[] PublicTypes =
    [
        .. new[] { "Model", "Protocols", "Replicas", "Sqlite", "Actors", "Loop", "Peer", "Hosting", "Cluster", "Files" }
            .SelectMany(name => Assembly.Load($"Hhs.{name}").GetExportedTypes()),
    ];

    private static readonly ContentHash Id = ContentHash.Of([1]);
    private readonly NullabilityInfoContext _nullability = new();

    private readonly Dictionary<Type, object> _given = new()
    {
        [typeof(Attachment)] = Attachment.Create(Id, new byte[32], "fern.jpg", size: 5, "image/jpeg", preview: null),
        [typeof(BigInteger)] = (BigInteger)long.MaxValue * 3,
        [typeof(bool)] = isFull,
        [typeof(ContentHash)] = Id,
        [typeof(DagVersion)] = DagVersion.Empty,
        [typeof(DateTimeOffset)] = DateTimeOffset.UnixEpoch.AddMilliseconds(1).ToOffset(TimeSpan.FromHours(2)),
        [typeof(Entry)] = Entry.Make(true, [Id]),
        [typeof(Exception)] = new HhsException(new(RejectCode.OverLimit, "the cause")),
        [typeof(IJournal)] = new MemoryJournal(),
        [typeof(int)] = isFull ? 7 : 0,
        [typeof(IObjectCommand)] = new CounterMessages.Increment(1),
        [typeof(IObjectDelta)] = new ObjectMessages.Changes(),
        [typeof(IObjectQuery)] = new ObjectMessages.GetValue(),
        [typeof(IReplicatedType)] = new CounterType(),
        [typeof(JsonElement)] = JsonElement.Parse("""{"any":[1.50,null]}"""),
        [typeof(Literal)] = isFull ? new Literal.Array(1.5, DateLike, true) : Literal.Boolean.False,
        [typeof(Literal.Map)] = Literal.Map.Of(("any", true)),
        [typeof(long)] = isFull ? 1L << 40 : 0L,
        [typeof(object)] = Id,
        [typeof(Position)] = Position.Of(Id, ContentHash.Of([2])),
        [typeof(PublicKey)] = Key,
        [typeof(KeyId)] = Key.KeyId,
        [typeof(string)] = DateLike,
        [typeof(TimeSpan)] = TimeSpan.FromSeconds(isFull ? 3 : 0),
        [typeof(Uri)] = new Uri("ws://127.0.0.1:4000/sync"),
    };

    private static PublicKey Key => SecretKey.FromSeed(new byte[SecretKey.SeedBytes]).PublicKey;

    /// <summary>Returns the type, or its subclasses if it is abstract.</summary>
    public static IEnumerable<Type> KindsOf(Type type) =>
        PublicTypes.Where(other => other.IsSubclassOf(type)).Prepend(type).Where(kind => !kind.IsAbstract);

    public bool IsGiven(Type type) => _given.ContainsKey(type);

    public object Of(Type type, int depth = 0)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        if (_given.TryGetValue(type, out object? given)) return given;
        if (type.IsEnum) return isFull ? Enum.GetValues(type).Cast<object>().Last() : Activator.CreateInstance(type)!;
        if (type.IsInterface && type.IsAssignableTo(typeof(IEnumerable))) return CollectionOf(type.GetGenericArguments(), depth);
        if (type.IsAbstract) return Of(KindsOf(type).Last(), depth);

        var constructor = type.GetConstructors().Concat(type.GetConstructors(BindingFlags.NonPublic | BindingFlags.Instance).Where(one => one.IsAssembly))
            .MaxBy(one => (one.IsPublic, one.GetParameters().Length)) ?? throw new InvalidOperationException($"give a value for {type}");
        object value = constructor.Invoke([.. constructor.GetParameters().Select(one => MemberOf(_nullability.Create(one), depth))]);
        foreach (var property in PublicState.PropertiesOf(type).Where(property => property.SetMethod?.IsPublic == true))
            property.SetValue(value, MemberOf(_nullability.Create(property), depth));
        return value;
    }

    private object? MemberOf(NullabilityInfo member, int depth) =>
        member.ReadState == NullabilityState.Nullable && (!isFull || depth >= DepthMax) ? null : Of(member.Type, depth + 1);

    private object CollectionOf(Type[] arguments, int depth)
    {
        if (arguments is [var key, var value])
        {
            var dictionary = (IDictionary)Activator.CreateInstance(typeof(Dictionary<,>).MakeGenericType(arguments))!;
            if (depth < DepthMax) dictionary.Add(Of(key, depth + 1), Of(value, depth + 1));
            return dictionary;
        }
        // The same item twice, because the serializers write the second one as a reference.
        var array = Array.CreateInstance(arguments[0], depth < DepthMax ? 2 : 0);
        object? item = array.Length == 0 ? null : Of(arguments[0], depth + 1);
        for (int i = 0; i < array.Length; i++) array.SetValue(item, i);
        return array;
    }

    // Newtonsoft.Json rewrites such a string wherever it does not know that it is one.
    private const string DateLike = "2026-01-02T03:04:05.000+02:00";
    // Some types contain lists of themselves.
    private const int DepthMax = 5;
}
