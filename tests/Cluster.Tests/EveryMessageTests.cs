using System.Reflection;
using Akka.Actor;
using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Spaces;
using Hhs.Actors.Tests;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Capabilities;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Set;
using Hhs.Model.Types.Text;
using Hhs.Replicas;

namespace Hhs.Cluster.Tests;

/// <summary>Every command, question and delta that there is, found by reflection, is said to an object of every type through the node that does not have it.</summary>
[Trait("Category", "Long")]
public sealed class EveryMessageTests : IAsyncLifetime
{
    private readonly Dictionary<Type, object> _values = [];
    private readonly List<Target> _targets = [];
    private TestCluster _cluster = null!;

    private static readonly object[] RuledValues =
    [
        SpaceOperation.Of(GroupPayloads.MapId("x"), GroupPayloads.Put("x", Literal.Map.Empty)), Requirement.On(GroupPayloads.MapId("x"), "absent", "y/"),
    ];

    private HhsNode Here => _cluster[0];

    /// <summary>An object at the other node.</summary>
    /// <param name="Object">The object.</param>
    /// <param name="Hash">What a message about it can name: an object in it, or else its first entry.</param>
    private sealed record Target(ObjectHandle Object, ContentHash Hash);

    public async ValueTask InitializeAsync()
    {
        _cluster = await TestCluster.OfAsync(2);
        await AddTargetsAsync<SetHandle>(handle => handle.Object);
        await AddTargetsAsync<CounterHandle>(handle => handle.Object);
        await AddTargetsAsync<RegisterHandle>(handle => handle.Object);
        await AddTargetsAsync<RecordHandle>(handle => handle.Object);
        await AddTargetsAsync<SequenceHandle>(handle => handle.Object);
        await AddTargetsAsync<TextHandle>(handle => handle.Object);
        await AddTargetsAsync<LogHandle>(handle => handle.Object);
        await AddTargetsAsync<GrowSetHandle>(handle => handle.Object);
        await AddTargetsAsync<SpaceHandle>(handle => handle.Object, canBePrivate: false);
        var capabilities = new Dictionary<string, string[]> { ["x"] = ["creator"] };
        _targets.Add(Of(await ElsewhereAsync(() =>
            Here.Objects.CreateAsync(CapabilityPayloads.Create(CapabilityType.Ours, SystemRandom.NewSeed(), [Here.PublicKey], capabilities)))));
        _targets.Add(Of(await ElsewhereAsync(async () => (await Here.Objects.CreateTypeScriptSetAsync(new() { Seed = SystemRandom.NewSeed() })).Object)));

        var sets = await ElsewhereAsync(async () =>
            (await Here.Objects.CreateTypeScriptSetAsync(new() { Seed = SystemRandom.NewSeed(), ContentType = SetType.Id })).Object);
        _targets.Add(new(sets, await new SetHandle(sets).AddNestedSetAsync(new SetOptions { Seed = "nested" })));
        var record = await ElsewhereAsync(async () => (await Here.Objects.CreateAsync<RecordHandle>()).Object);
        _targets.Add(new(record, (await new RecordHandle(record).AddNestedAsync("nested", CounterPayloads.Create("nested"))).Id));
        var space = new SpaceHandle(TargetOf(SpaceType.Id), null);
        var stock = await space.AddCounterAsync("stock", 1);
        var text = new TextHandle(TargetOf(TextType.Id));
        await text.InsertAsync(0, "some text");
        await new SequenceHandle(TargetOf(SequenceType.Id)).InsertAsync(0, "item");

        var diary = await ElsewhereAsync(() => Here.Objects.CreateAsync(new ObjectsProtocol.Create(CounterPayloads.Create("private")) { IsPrivate = true }));
        _targets.Add(Of(diary));

        void Say<T>(T value) where T : notnull => _values.Add(typeof(T), value);
        Say<Conflict>(new("", [new(space.Id, null, "x")]));
        Say<IObjectCommand>(new CounterMessages.Increment(1));
        Say<IObjectDelta>(new ObjectMessages.Changes());
        Say<IObjectQuery>(new ObjectMessages.GetTypeId());
        Say<ItemQuery>(new([ItemCondition.Of(new(["Text"]), ItemTest.Equal, "x")], [new(new(["Due"]))]));
        Say<ContentHash[]>([space.Id]);
        Say<KeyId>(Here.KeyId);
        Say<Literal>("x");
        var person = new MemberSecret(SecretKey.Generate(SystemRandom.Instance));
        Say(Card.Create(person, new(SecretKey.Generate(SystemRandom.Instance))));
        Say<Literal.Array>(new(new AccessChange.GrantRight(Here.KeyId.ToString(), Right.Read).ToLiteral()));
        Say<Literal.Map>(CounterPayloads.Create("nested"));
        Say<PublicKey>(SecretKey.Generate(SystemRandom.Instance).PublicKey);
        Say<Requirement>(stock.AtLeast(0));
        Say<SequenceCursor>(await text.CursorAsync(1));
        Say<SpaceMember>(stock);
        Say<StoredItem>(new("key", true, Literal.Map.Of(("Text", "x"))));
        Say<StoredItem[]>([new("key", true, Literal.Map.Of(("Text", "x")))]);
        Say<SpaceOperation>(SpaceOperation.Of(stock.Id, CounterPayloads.Add(1)));
        Say(new SpaceMessages.Transact([], RuledValues.OfType<SpaceOperation>().ToArray(), OnConflict.Review));
        Say<TextSplice>(new(0, 1, "x"));
        Say<ValueTuple<string, decimal>>(("x", 1));
        Say<ValueTuple<string, Literal>>(("x", "y"));
        Say(new byte[SecretKey.SeedBytes]);
        Say<string[]>([Here.KeyId.ToString()]);
        Say(new GetRemovedDevices.Result([], [], [space.Id]));
        Say(new GetMemberNodes.Result([], [space.Id]));
        Say(new PushSubscription("https://push.example/a", new byte[PushSubscription.KeyBytes], new byte[PushSubscription.SecretBytes], new byte[PushSubscription.KeyBytes]));
        Say(new GroupMapMessages.PutAll("x", [new("key", true, Literal.Map.Empty)], []) { Seen = [new("key", null, Literal.Map.Empty)] });
        Say(new GroupTextMessages.View("texts", "key", "Text"));
        Say(1L);
        Say("x");
        Say(false);
    }

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact(Timeout = Hang.Test)]
    public async Task Every_command_type_reaches_an_object_on_another_node_and_subscribers_get_the_changes()
    {
        var told = new List<(Target Target, Inbox Inbox)>();
        foreach (var target in _targets)
        {
            var inbox = Inbox.Create(Here.System);
            Node.Tell(new ObjectsProtocol.ToObject(target.Object.Id, new ObjectProtocol.Subscribe(new ObjectMessages.Changes())), inbox.Receiver);
            Assert.IsType<ObjectProtocol.Subscribed>(await inbox.ReceiveAsync(Hang.Wait));
            told.Add((target, inbox));
        }
        var changed = new HashSet<Target>();
        // An object that has moved takes no more writes.
        foreach (var type in TypesOf<IObjectCommand>().OrderBy(type => type == typeof(MoveMessages.Move)))
        {
            foreach (var target in _targets)
            {
                object answer = await AskAsync(target, new ObjectProtocol.Apply((IObjectCommand)Make(type, target)));
                if (answer is ObjectProtocol.Applied) changed.Add(target);
                else Assert.DoesNotContain("the object failed", $"{type}: {Assert.IsType<ObjectProtocol.Refused>(answer)}", StringComparison.Ordinal);
            }
        }
        Assert.Empty(_targets.Except(changed).Select(target => target.Object.TypeId));
        foreach (var (target, inbox) in told)
        {
            object first = await inbox.ReceiveAsync(Hang.Wait);
            Assert.True(first is ObjectProtocol.Changed, $"{target.Object.TypeId}: {first}");
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Every_query_type_reaches_an_object_on_another_node_and_its_answer_comes_back()
    {
        // No command changes an attachment, so it is a target of questions alone.
        _targets.Add(Of(await ElsewhereAsync(async () => await Here.OpenAsync((await Here.Attachments.AddAsync(new MemoryStream([1]), "file")).Id))));
        const string Rules = """{ "amend": {}, "maps": { "x": { "fields": {}, "add": {} }, "texts": { "fields": { "Text": "text" } } } }""";
        _targets.Add(Of(await ElsewhereAsync(() => new Groups.DeviceGroups(Here.Device).FoundOrOpenAsync(Guid.NewGuid().ToString(), Rules))));
        // A cluster has no presence, and keys are not for sending.
        foreach (var type in TypesOf<IObjectQuery>().Where(type => type != typeof(PresenceMessages.GetKeys)))
        {
            var answers = new List<object>();
            foreach (var target in _targets) answers.Add(await AskAsync(target, new ObjectProtocol.Ask(QueryOf(type, target))));
            Assert.True(answers.Exists(answer => answer is ObjectProtocol.Answered { Value: not Reject }), $"{type}: {string.Join(", ", answers.Distinct())}");
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_attachment_placed_on_another_node_can_be_read_through_both_nodes()
    {
        byte[] bytes = [.. Enumerable.Range(0, 1_200_000).Select(i => (byte)(i % 251))];
        Attachment file = null!;
        await ElsewhereAsync(async () => await Here.OpenAsync((file = await Here.Attachments.AddAsync(new MemoryStream(bytes), "file")).Id));
        foreach (var node in (HhsNode[])[Here, _cluster[1]])
        {
            var read = new MemoryStream();
            await using (var stream = await node.Attachments.OpenAsync(file)) await stream.CopyToAsync(read);
            Assert.Equal(bytes, read.ToArray());
            Assert.Equal(bytes.Length, (await node.Attachments.StatusAsync(file)).Here);
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Every_subscription_type_works_for_an_object_on_another_node()
    {
        foreach (var type in TypesOf<IObjectDelta>())
            foreach (var target in _targets) Assert.IsType<ObjectProtocol.Subscribed>(await AskAsync(target, new ObjectProtocol.Subscribe((IObjectDelta)Make(type, target))));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_query_that_cannot_be_serialized_fails_with_an_error_that_names_its_type()
    {
        var refused = await Assert.ThrowsAsync<HhsException>(() => _targets[0].Object.AskAsync<string>(new OfAnotherAssembly()));
        Assert.Equal(RejectCode.Unsupported, refused.Why.Code);
        Assert.Contains(nameof(OfAnotherAssembly), refused.Message, StringComparison.Ordinal);
    }

    private sealed record OfAnotherAssembly : IObjectQuery
    {
        public object Answer(ReplicatedObject target, DagVersion at) => "here";
    }

    private ActorSelection Node => Here.System.ActorSelection("/user/hhs");

    private async Task<object> AskAsync(Target target, object question)
    {
        object answer = await Node.Ask<object>(new ObjectsProtocol.ToObject(target.Object.Id, question), Hang.Wait);
        Assert.False(answer is ObjectProtocol.Refused { Why.Code: RejectCode.Unsupported }, $"{question}: {answer}");
        return answer;
    }

    private static IEnumerable<Type> TypesOf<T>() => typeof(T).Assembly.GetTypes().Where(type => type is { IsAbstract: false } && type.IsAssignableTo(typeof(T))).OrderBy(type => type.FullName, StringComparer.Ordinal);

    // Only a map of a group answers this query.
    private IObjectQuery QueryOf(Type type, Target target) =>
        type == typeof(GroupForms.GetOverwritten) ? new GroupMapMessages.Read("x", new GroupForms.GetOverwritten()) : (IObjectQuery)Make(type, target);

    private object Make(Type type, Target target)
    {
        var constructor = type.GetConstructors().MaxBy(constructor => constructor.GetParameters().Length)!;
        return constructor.Invoke([.. constructor.GetParameters().Select(parameter => ValueOf(parameter.ParameterType, parameter.Name!, target))]);
    }

    private object ValueOf(Type type, string name, Target target)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        if (type == typeof(ContentHash)) return target.Hash;
        if (type == typeof(Position)) return Position.Of(target.Object.Id);
        // A group has other members than the space, and takes only operations on them.
        if (target.Object.TypeId == GroupSpace.Id && Array.Find(RuledValues, type.IsInstanceOfType) is { } ruled) return ruled;
        if (type == typeof(int)) return name is "Count" or "Most" or "Take" ? 1 : 0;
        if (type.IsEnum) return Enum.GetValues(type).GetValue(0)!;
        if (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(IReadOnlyList<>))
        {
            var array = Array.CreateInstance(type.GetGenericArguments()[0], 1);
            array.SetValue(ValueOf(type.GetGenericArguments()[0], name, target), 0);
            return array;
        }
        return _values.TryGetValue(type, out object? value) ? value : throw new InvalidOperationException($"a new message has a {type}: say one in {nameof(InitializeAsync)}");
    }

    private async Task AddTargetsAsync<THandle>(Func<THandle, ObjectHandle> objectOf, bool canBePrivate = true) where THandle : class
    {
        foreach (bool isPrivate in canBePrivate ? [false, true] : new[] { false })
            _targets.Add(Of(await ElsewhereAsync(async () => objectOf(await Here.Objects.CreateAsync<THandle>(isPrivate: isPrivate)))));
    }

    private ObjectHandle TargetOf(string type) => _targets.First(target => target.Object.TypeId == type).Object;

    private static Target Of(ObjectHandle made) => new(made, made.Id);

    private async Task<ObjectHandle> ElsewhereAsync(Func<Task<ObjectHandle>> create)
    {
        while (true)
        {
            var made = await create();
            if (await TestCluster.HasAsync(_cluster[1], made.Id)) return made;
        }
    }
}
