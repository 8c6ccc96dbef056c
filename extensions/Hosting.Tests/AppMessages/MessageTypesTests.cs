using System.Reflection;
using Akka.Actor;
using Hhs.Actors;
using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Spaces;
using Hhs.Hosting.Tests.Login;
using Hhs.Model;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Settling;
using Hhs.Replicas;
using Card = Hhs.Hosting.Tests.Login.Card;

namespace Hhs.Hosting.Tests.AppMessages;

/// <summary>Each type that an app's actor can get from Hhs passes through the app's serializer unchanged. The types are found by reflection.</summary>
[Trait("Category", "Long")]
public sealed class MessageTypesTests(AppSerializers serializers) : IClassFixture<AppSerializers>
{
    private static readonly SampleValues Full = new(isFull: true), Sparse = new(isFull: false);

    [Fact]
    public void Every_type_of_result_and_message_arrives_unchanged()
    {
        var types = new HashSet<Type>();
        foreach (var type in ResultTypes().Concat(MessageTypes())) AddWithMembers(type, types);
        Assert.Superset(new HashSet<Type> { typeof(FeedBatch<Card>), typeof(Peer.SyncState), typeof(WrittenProperty) }, types);

        var samples = types.Where(type => !type.IsAbstract).SelectMany(type => new[] { Full.Of(type), Sparse.Of(type) });
        AssertNone(samples.SelectMany(sample => serializers.FaultsOf(sample.GetType().Name, sample)));
    }

    [Fact]
    public void Every_kind_of_literal_arrives_equal()
    {
        foreach (var literal in new Literal[] { true, false, 0, 0.1, "", "2026-01-02T03:04:05Z", new Literal.Array(true), Literal.Map.Of(("any", false)) })
            Assert.All(serializers.CopiesOf(literal), copy => Assert.Equal(literal, copy));
    }

    [Fact]
    public void Every_exception_arrives_with_its_properties_in_a_failure_and_in_an_apps_message()
    {
        var types = SampleValues.PublicTypes.Where(type => type.IsSubclassOf(typeof(Exception))).Append(typeof(GuardedFileException)).ToList();
        Assert.Contains(typeof(TransactionRefusedException), types);
        var exceptions = types.SelectMany(type => new[] { Full.Of(type), Sparse.Of(type) }).Cast<Exception>();

        AssertNone(exceptions.SelectMany(exception => new object[] { new Status.Failure(exception), new WriteFailed(exception) }
            .SelectMany(message => serializers.FaultsOf(exception.GetType().Name, message))));
    }

    [Fact]
    public void A_refused_transaction_reports_each_kind_of_reason()
    {
        foreach (var reason in SampleValues.KindsOf(typeof(SettledReason)).Select(kind => (SettledReason)Full.Of(kind)))
        {
            var refused = new TransactionRefusedException(RejectCode.Declined, new(reason, Condition: "any", "refused"));
            Assert.All(serializers.CopiesOf(refused), copy => Assert.Equal((reason, new Requirement("any")), (copy.Reason, copy.FailedCondition)));
        }
    }

    [Fact]
    public void Exceptions_within_an_AggregateException_arrive_with_their_properties()
    {
        var exceptions = SampleValues.PublicTypes.Where(type => type.IsSubclassOf(typeof(Exception))).Select(type => (Exception)Full.Of(type));
        AssertNone(serializers.FaultsOf("all", new Status.Failure(new AggregateException(exceptions))));
    }

    [Fact]
    public void An_exception_keeps_its_stack_trace_and_survives_a_cause_that_cannot_be_read()
    {
        var thrown = Assert.Throws<JournalException>(void () => throw new JournalException(JournalFault.Full, "no room", new IOException("disk")));
        Assert.All(serializers.CopiesOf(thrown), copy => Assert.Equal((JournalFault.Full, "no room"), (copy.Fault, copy.Message)));
        var failure = serializers.CopiesOf(new Status.Failure(thrown)).First();
        Assert.Contains(nameof(MessageTypesTests), failure.Cause.StackTrace, StringComparison.Ordinal);
    }

    [Fact]
    public void The_reply_Ready_is_sent_without_the_nodes_key_and_store()
    {
        byte[] seed = [.. Enumerable.Range(100, SecretKey.SeedBytes).Select(number => (byte)number)];
        var key = SecretKey.FromSeed(seed);
        var ready = new NodeProtocol.Ready(key.KeyId, key.PublicKey, [], new MemoryJournal()) { Identity = key };

        Assert.All(serializers.BytesOf(ready), bytes => Assert.Equal(-1, bytes.AsSpan().IndexOf(seed)));
        Assert.All(serializers.CopiesOf(ready), copy => Assert.Equal((key.KeyId, null, null), (copy.KeyId, (object?)copy.Journal, (object?)copy.Identity)));
        Assert.Same(key, (ready with { Listening = [] }).Identity);
    }

    internal static void AssertNone(IEnumerable<string> faults)
    {
        string[] all = [.. faults.Distinct()];
        Assert.True(all.Length == 0, string.Join('\n', all));
    }

    // The results of all asynchronous calls, which an actor pipes to itself or to another.
    private static IEnumerable<Type> ResultTypes() => SampleValues.PublicTypes
        .SelectMany(type => type.GetMethods(BindingFlags.Public | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly))
        .Select(method => method.ReturnType)
        .Where(type => type.IsGenericType)
        .Where(type => type.GetGenericTypeDefinition() == typeof(Task<>) || type.GetGenericTypeDefinition() == typeof(IAsyncEnumerable<>))
        .Select(type => type.GetGenericArguments()[0]);

    private static IEnumerable<Type> MessageTypes() =>
    [
        typeof(CurrentItems<ItemChange<Card>>), typeof(Model.Types.ObjectDelta),
        .. new[] { typeof(NodeProtocol), typeof(ObjectsProtocol), typeof(ObjectProtocol), typeof(MeshProtocol) }.SelectMany(type => type.GetNestedTypes()),
    ];

    private static void AddWithMembers(Type type, HashSet<Type> types)
    {
        if (type.IsGenericParameter || type.IsEnum) return;
        if (!SampleValues.PublicTypes.Contains(type.IsGenericType ? type.GetGenericTypeDefinition() : type))
        {
            foreach (var argument in type.GetGenericArguments()) AddWithMembers(argument, types);
            return;
        }
        if (type.ContainsGenericParameters) type = type.GetGenericTypeDefinition().MakeGenericType(typeof(Card));
        if (IsHandle(type) || !types.Add(type) || Full.IsGiven(type)) return;
        foreach (var kind in SampleValues.KindsOf(type)) AddWithMembers(kind, types);
        foreach (var property in PublicState.PropertiesOf(type)) AddWithMembers(property.PropertyType, types);
    }

    // A handle has calls instead of data, and works only in its process. RealResultsTests covers the results that have both.
    private static bool IsHandle(Type type) =>
        type.IsInterface || Views.Contains(type.IsGenericType ? type.GetGenericTypeDefinition() : type)
        || type.GetMethods().Any(method => method.Name.EndsWith("Async", StringComparison.Ordinal));

    // These read a space of this process.
    private static readonly Type[] Views = [typeof(SpaceSnapshot), typeof(MapMember<>), typeof(ListMember<>), typeof(LogMember<>)];

    private sealed record WriteFailed(Exception Cause);
}
