using System.Collections;
using System.Numerics;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using Akka.Actor;
using Hhs.Actors.Attachments;
using Hhs.Actors.Audiences;
using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Spaces;
using Hhs.Actors.Telemetry;
using Hhs.Actors.Tracker;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Json.Converters;
using Hhs.Model.Settling;
using Hhs.Model.Types;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Capabilities;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.GrowSet;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Register;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Set;
using Hhs.Model.Types.Space;
using Hhs.Model.Types.Text;
using Hhs.Protocols;
using Hhs.Protocols.Relay;
using Hhs.Protocols.Sync;

namespace Hhs.Actors.Tests.Node;

/// <summary>What the facade answers can be returned from a web endpoint as it is, and read from its JSON again.</summary>
public sealed class ResultsAsJsonTests
{
    private static readonly ContentHash Id = ContentHash.Of([1]);
    private static readonly PublicKey Key = SecretKey.FromSeed(new byte[SecretKey.SeedBytes]).PublicKey;
    private static readonly Literal Value = Literal.Map.Of(("any", new Literal.Array(1, "two", true)));
    private static readonly ConflictCandidate Candidate = new(Id, Key.KeyId.ToString(), Value, Id);
    private static readonly Conflict Disputed = new("title", [Candidate, new(Id, Author: null, Value: null)]) { Path = [Id] };
    private static readonly SettledReason[] Reasons =
    [
        new SettledReason.Revived(), new SettledReason.Resolved(), new SettledReason.NotAllowed("sell"), new SettledReason.MemberVoid(Id), new SettledReason.ConditionFails(1, Value),
        new SettledReason.Dismissed(Id), new SettledReason.Inapplicable(2, new(RejectCode.OverLimit, "too much")),
    ];

    private static readonly SettledVerdict Failed = new(Fate.Pending, new SettledReason.ConditionFails(1, Value));
    private static readonly CounterMember Stock = new(Id, "stock");

    private static readonly Explanation Account = new(Id, "transact", Key.KeyId.ToString(), Failed, true)
    {
        Require = [Value],
        Operations = [(new(1, Id, "stock", new CounterType(), CounterPayloads.Create("stock"), new Dictionary<string, string> { ["add"] = "sell" }), (Literal.Map)Value)],
        Transaction = Id, Winners = new([Id], 1),
    };

    // One for each type that the facade answers, with everything in it that can be.
    private static readonly object[] Samples =
    [
        true, 1, "text", new Uri("ws://127.0.0.1:4000"), Id, Key, Key.KeyId, Value, Candidate, Disputed,
        new PeerAddress(Id, new("ws://127.0.0.1:4000")), new TrackerAddress(null, new("ws://127.0.0.1:4000")),
        new MeshProtocol.PeerInfo("session-1", Key.KeyId, PeerKind.Original, "127.0.0.1:1", true, TimeSpan.FromSeconds(1))
        {
            NoRoomFor = [new(Id, RelayLimit.Bytes)],
        },
        new HostedObject(Id, Key.KeyId, DateTimeOffset.UnixEpoch) { Bytes = 5 },
        new ActorInfo("mesh", "dials", "Open", "a peer", Waiting: 1, Restarts: 2, Age: TimeSpan.FromSeconds(1), ChildCount: 3, Children: []),
        new Audience.Everyone(), new Audience.Keys([Key.KeyId]), new Audience.Holders(Id, "read"),
        new ObjectProtocol.Status(Id, SetType.Id, 3, [Id]) { Part = new("last 100", Key.KeyId, DateTimeOffset.UnixEpoch, 2) }, new PartSummary(Id, "last 100"),
        new SyncProgress(Peers: 1, Unheard: 2, Behind: 3, Waiting: 4, IsUnderWay: true), Entry.Make(Value, [Id]), Position.Of(Id),
        new AuthorityRules(Id.ToString(), new Dictionary<string, string> { ["add"] = "write" }, ["write"], true),
        new CapabilityContents(["a"], ["b"], [new("vote", ["creator"], ["c"])]),
        new SetContents([(Id, Value)]), new SetChange([Value], ["gone"]), new LogRecord(Id, null, Value), new RecordField("name", [Candidate]),
        new SequenceCursor(new ElementId(Id, 7), TreeSide.Right), new TextEdit([Id], [Id], [new(1, 2, "new")]),
        new CapabilityDelta(["a"], ["b"], ["c"], ["d"], [("e", "f")], [("g", "h")], DagVersion.Empty),
        new CounterDelta(Large, new Dictionary<string, BigInteger> { ["a"] = -Large }, DagVersion.Empty),
        new GrowSetDelta([Id], [Id], DagVersion.Empty),
        new LogDelta([(0, new(Id, "a", Value))], [(1, new(Id, null, Value))], DagVersion.Empty),
        new RecordDelta(["name"], new Dictionary<ContentHash, ObjectDelta> { [Id] = new GrowSetDelta([Id], [], DagVersion.Empty) }, DagVersion.Empty),
        new RegisterDelta(new([]), new([Candidate]), DagVersion.Empty),
        new SequenceDelta([new(1, 2, [Value])], DagVersion.Empty), new TextDelta([new(1, 2, "new")], DagVersion.Empty),
        new SpaceDelta([new(Id, null, Failed)], [Id], true, DagVersion.Empty),
        .. Reasons.Select(reason => new SettledVerdict(Fate.Void, reason)), Account, new MemberConflict(Stock, Disputed), Stock.AtLeast(1), new TransactionFate.Pending(Account), new TransactionFate.Final(Account),
        Stock, new GrowSetMember(Id, "a"), new ListMember(Id, "a"), new LogMember(Id, "a"), new RecordMember(Id, "a"), new RegisterMember(Id, "a"), new SetMember(Id, "a"), new TextMember(Id, "a"),
        new SpaceMember(Id, "a", "another type"), new SharedOriginal("v0.1.0"), new ObjectMember(Key.KeyId, MemberRight.Write, [Key.KeyId]),
        new MemberUndo([Id], [new(Key.KeyId, MemberRight.Write, [Key.KeyId])], [], [Id], [Id]),
        new HistoryChange([Id], [Id], DateTimeOffset.UnixEpoch, Ended: null, [new("Ann", Key.KeyId), new(Name: null, KeyId: null)], Entries: 2, Id),
        new Authorship("Ann", Key.KeyId, DateTimeOffset.UnixEpoch), new TextAuthorship(Length: 3, Name: null, KeyId: null, Time: null),
        Attachment.Create(Id, new byte[32], "fern.jpg", size: 5, "image/jpeg", preview: null), new AttachmentStatus(Here: 5, IsElsewhere: true),
        new PresentPerson("000102030405060708090a0b0c0d0e0f", true, Literal.Map.Of(("name", "Ann"))),
        new ObjectLink(Key.KeyId, MemberRight.Write, Uses: 3, Used: 1, Key.KeyId),
        new OwnDevice(Key.KeyId, "phone", IsThis: true, IsRemoved: true), new ObjectMove(Id, Key.KeyId),
        new StoredObjectList([(Id, 3)]), new EquivocationList([(Id, Id)]),
        new NewWordsOutcome(Id, "diary") { NewWordsOpen = true, OldWordsOpen = false, MovedTo = Id, LeftOut = [Key.KeyId], LateChanges = 1, Problem = "none" },
    ];

    // Numbers without a bound, and tuples, are .NET's own types: no attribute of ours can be on them. The first take ExactNumberConverter.
    // Only the overloads for compiled programs return plain lists of tuples.
    private static readonly Type[] OfTheSystem = [typeof(BigInteger), typeof((ContentHash, long)), typeof((ContentHash, ContentHash))];

    // What is used, and not looked at.
    private static readonly Type[] NoData = [typeof(HhsNode), typeof(ActorSystem), typeof(Props), typeof(IJournal), typeof(ObjectHandle), typeof(CapabilitiesHandle), typeof(SetHandle), typeof(TextTyping), typeof(SequenceTyping), typeof(ObjectPresence), typeof(AttachmentStore),
        typeof(NodeObjects), typeof(NodeParts), typeof(NodePeers), typeof(PrivateMembers), typeof(UserDevices), typeof(Hhs.Groups.UserGroups)];

    // Views of a space that is here: written, and not read.
    private static readonly Type[] Views = [typeof(SpaceCreate), typeof(SpaceSnapshot), typeof(TransactionOutcome)];

    private static BigInteger Large => (BigInteger)long.MaxValue * 3;

    public static TheoryData<string> Options => ["default", "web", "generated"];

    [Fact]
    public void Every_result_type_of_the_public_API_is_covered_by_the_JSON_tests()
    {
        var answered = new[] { typeof(HhsNode), typeof(ObjectHandle) }.SelectMany(type => type.Assembly.GetExportedTypes())
            .Where(type => type == typeof(HhsNode) || (type.Namespace == typeof(HhsNode).Namespace && type.Name.EndsWith("Handle", StringComparison.Ordinal)))
            .SelectMany(type => type.GetMethods(BindingFlags.Public | BindingFlags.Instance | BindingFlags.Static).Where(m => m.DeclaringType != typeof(object)))
            .Select(method => Bare(method.ReturnType)).Where(type => !type.IsGenericParameter && type != typeof(void) && type != typeof(Task) && type != typeof(ValueTask)).ToHashSet();
        Assert.Contains(typeof(SetContents), answered);
        Assert.Contains(typeof(CounterDelta), answered);
        var unknown = answered.Where(type => !Samples.Any(type.IsInstanceOfType) && !OfTheSystem.Contains(type) && !Views.Contains(type)
            && !NoData.Contains(type) && type.Namespace != typeof(IReplicatedMap<>).Namespace && !(type.BaseType is { IsGenericType: true } typed && typed.GetGenericTypeDefinition() == typeof(TypedHandle<>)));
        Assert.Empty(unknown);   // give each a sample here, and attributes that make it plain JSON
    }

    [Theory, Trait("Category", "Long")]
    [MemberData(nameof(Options))]
    public void Every_result_type_round_trips_through_JSON(string named)
    {
        var options = OptionsOf(named);
        foreach (object sample in Samples)
        {
            foreach (var type in sample is Audience.Everyone ? [typeof(Audience)] : (Type[])[sample.GetType(), DeclaredAs(sample)])
            {
                string json = JsonSerializer.Serialize(sample, type, options);
                Assert.False(json.Contains("{}", StringComparison.Ordinal) || json.Contains("IsPowerOfTwo", StringComparison.OrdinalIgnoreCase), $"{type}: {json}");
                object back = JsonSerializer.Deserialize(json, type, options)!;
                Assert.Equal(sample.GetType(), back.GetType());
                Assert.Equal(json, JsonSerializer.Serialize(back, type, options));
                if (back is ObjectDelta delta) Assert.Same(DagVersion.Empty, delta.RevisionBound);
                else if (!HasList(sample)) Assert.Equal(sample, back);
            }
        }
    }

    [Fact]
    public void Set_contents_and_set_changes_are_serialized_as_plain_JSON()
    {
        var web = OptionsOf("web");
        var contents = new SetContents([(Id, "bread")]);
        Assert.Equal($$"""{"elements":[{"element":"bread","hash":"{{Id}}"}],"hash":"{{contents.Hash}}"}""", JsonSerializer.Serialize(contents, web));
        Assert.Equal("""{"added":["bread"],"removed":[]}""", JsonSerializer.Serialize(new SetChange(["bread"], []), web));
        Assert.Equal(contents.Elements, JsonSerializer.Deserialize<SetContents>(JsonSerializer.Serialize(contents, web), web)!.Elements);
        Assert.Contains("'hash' is missing", Assert.Throws<JsonException>(() => JsonSerializer.Deserialize<SetContents>("""{"elements":[{"element":1}]}""", web)).Message, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_list_of_objects_is_written_with_ids_and_entry_counts()
    {
        await using var node = await HhsNode.StartAsync(new());
        var counter = await node.Objects.CreateAsync<CounterHandle>();
        var web = new JsonSerializerOptions(OptionsOf("web")) { Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping };
        string expected = $$"""[{"entries":1,"id":"{{counter.Id}}"}]""";
        Assert.Equal(expected, JsonSerializer.Serialize(await node.Objects.ListAsync(), web));
        Assert.Equal(expected, JsonSerializer.Serialize(await node.Objects.ListAsync(TestContext.Current.CancellationToken), web));
    }

    [Fact]
    public void ExactNumberConverter_round_trips_a_BigInteger_and_refuses_invalid_numbers()
    {
        var options = new JsonSerializerOptions { Converters = { new ExactNumberConverter() } };
        Assert.Equal(Large.ToString(format: null, provider: null), JsonSerializer.Serialize(Large, options));
        Assert.Equal(Large, JsonSerializer.Deserialize<BigInteger>(JsonSerializer.Serialize(Large, options), options));
        foreach (string wrong in (string[])["1.5", "1e3", "\"1\"", new string('9', 100)]) Assert.Throws<JsonException>(() => JsonSerializer.Deserialize<BigInteger>(wrong, options));
    }

    [Theory(Timeout = Hang.Test)]
    [MemberData(nameof(Options))]
    public async Task A_snapshot_of_a_transaction_space_serializes_to_JSON_with_the_values_of_its_objects(string named)
    {
        var options = OptionsOf(named);
        await using var node = await HhsNode.StartAsync(new());
        var space = await node.Objects.CreateAsync<SpaceHandle>();
        var (seats, stock) = (await space.AddRecordAsync("seats"), await space.AddCounterAsync("stock", initial: 300));
        var sale = await space.TransactAsync(tx => tx.Set(seats, 12, "ann").Decrement(stock, 1));
        string read = JsonSerializer.Serialize(await space.ReadAsync(), options);
        Assert.Contains("""{"12":"ann"}""", read, StringComparison.Ordinal);
        Assert.Contains(":299}", read, StringComparison.Ordinal);
        Assert.Contains(sale.Entry.ToString(), JsonSerializer.Serialize(sale, options), StringComparison.Ordinal);
        Assert.Contains(node.KeyId.ToString(), JsonSerializer.Serialize(space.Create, new JsonSerializerOptions(options) { Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping }), StringComparison.Ordinal);
    }

    private static JsonSerializerOptions OptionsOf(string named) => named switch
    {
        "default" => JsonSerializerOptions.Default,
        "web" => JsonSerializerOptions.Web,
        _ => ResultsContext.Default.Options,
    };

    private static Type Bare(Type type) =>
        type.IsArray ? Bare(type.GetElementType()!)
        : Nullable.GetUnderlyingType(type) is { } value ? value
        : type.IsGenericType && Wrappers.Contains(type.GetGenericTypeDefinition()) ? Bare(type.GetGenericArguments()[^1])
        : type;

    private static readonly Type[] Wrappers = [typeof(Task<>), typeof(IAsyncEnumerable<>), typeof(IReadOnlyList<>), typeof(IReadOnlyDictionary<,>)];

    // What a method says that it answers, where that is less than what comes.
    private static Type DeclaredAs(object sample) => sample switch
    {
        Audience => typeof(Audience),
        Literal => typeof(Literal),
        ObjectDelta => typeof(ObjectDelta),
        SpaceMember => typeof(SpaceMember),
        TransactionFate => typeof(TransactionFate),
        _ => sample.GetType(),
    };

    // Records compare lists by reference.
    private static bool HasList(object sample) => sample is not (Position or string or Literal or Entry) && sample.GetType().GetProperties()
        .Any(p => p.GetIndexParameters().Length == 0 && !p.PropertyType.IsByRefLike && (typeof(IEnumerable).IsAssignableFrom(p.PropertyType) || p.PropertyType == typeof(Explanation) || p.PropertyType == typeof(Conflict)) && p.PropertyType != typeof(string))
        || sample is Entry or StoredObjectList or EquivocationList;
}

/// <summary>What an app that serializes without reflection declares.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(bool)), JsonSerializable(typeof(int)), JsonSerializable(typeof(string)), JsonSerializable(typeof(Uri))]
[JsonSerializable(typeof(ContentHash)), JsonSerializable(typeof(PublicKey)), JsonSerializable(typeof(KeyId)), JsonSerializable(typeof(Literal)), JsonSerializable(typeof(Literal.Map))]
[JsonSerializable(typeof(Conflict)), JsonSerializable(typeof(PeerAddress)), JsonSerializable(typeof(TrackerAddress)), JsonSerializable(typeof(MeshProtocol.PeerInfo)), JsonSerializable(typeof(HostedObject)), JsonSerializable(typeof(ActorInfo))]
[JsonSerializable(typeof(Audience)), JsonSerializable(typeof(ObjectProtocol.Status)), JsonSerializable(typeof(PartSummary)), JsonSerializable(typeof(SyncProgress)), JsonSerializable(typeof(Entry)), JsonSerializable(typeof(AuthorityRules))]
[JsonSerializable(typeof(CapabilityContents)), JsonSerializable(typeof(SetContents)), JsonSerializable(typeof(SetChange)), JsonSerializable(typeof(LogRecord)), JsonSerializable(typeof(RecordField))]
[JsonSerializable(typeof(SequenceCursor)), JsonSerializable(typeof(ObjectDelta)), JsonSerializable(typeof(Explanation)), JsonSerializable(typeof(MemberConflict)), JsonSerializable(typeof(Requirement))]
[JsonSerializable(typeof(SettledVerdict)), JsonSerializable(typeof(TransactionFate)), JsonSerializable(typeof(SpaceMember)), JsonSerializable(typeof(CounterMember)), JsonSerializable(typeof(GrowSetMember)), JsonSerializable(typeof(ListMember))]
[JsonSerializable(typeof(LogMember)), JsonSerializable(typeof(RecordMember)), JsonSerializable(typeof(RegisterMember)), JsonSerializable(typeof(SetMember)), JsonSerializable(typeof(TextMember))]
[JsonSerializable(typeof(SharedOriginal)), JsonSerializable(typeof(ObjectMember)), JsonSerializable(typeof(MemberUndo)), JsonSerializable(typeof(ObjectLink))]
[JsonSerializable(typeof(OwnDevice)), JsonSerializable(typeof(NewWordsOutcome))]
[JsonSerializable(typeof(StoredObjectList)), JsonSerializable(typeof(EquivocationList))]
[JsonSerializable(typeof(TextEdit)), JsonSerializable(typeof(HistoryChange)), JsonSerializable(typeof(Authorship)), JsonSerializable(typeof(TextAuthorship))]
[JsonSerializable(typeof(PresentPerson)), JsonSerializable(typeof(Attachment)), JsonSerializable(typeof(AttachmentStatus))]
[JsonSerializable(typeof(SpaceCreate)), JsonSerializable(typeof(SpaceSnapshot)), JsonSerializable(typeof(TransactionOutcome))]
internal sealed partial class ResultsContext : JsonSerializerContext;
