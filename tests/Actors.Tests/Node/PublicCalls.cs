using System.Linq.Expressions;
using System.Reflection;
using Akka.Actor;
using Hhs.Actors.Audiences;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Parts;
using Hhs.Actors.Settings;
using Hhs.Actors.Spaces;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.Set;
using Hhs.Model.Types.Space;
using Hhs.Model.Types.Text;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Node;

/// <summary>Every public method of a node, its handles, collections and transactions, found by reflection, with arguments that it takes.</summary>
internal sealed class PublicCalls
{
    private readonly List<(object? Target, Type Type)> _targets = [];
    private readonly List<object> _values = [];
    private readonly Dictionary<string, object> _byName = [];

    public sealed record Item(int N);

    public sealed record Shop(MapMember<Item> Items, ListMember<Item> Queue, LogMember<Item> Sales, CountersMember Stock);

    public sealed record Call(object? Target, MethodInfo Method, object?[] Arguments)
    {
        public Call With(int position, object? argument) => this with { Arguments = [.. Arguments[..position], argument, .. Arguments[(position + 1)..]] };

        /// <summary>The exception that the call ends with; null for none. Of a stream the first item is awaited.</summary>
        public ValueTask<Exception?> FailureAsync() => Record.ExceptionAsync(async () =>
        {
            object? result = Method.Invoke(Target, BindingFlags.DoNotWrapExceptions, binder: null, Arguments, culture: null);
            if (result is Task task) await task;
            if (result is IAsyncEnumerable<object> stream) await stream.FirstOrDefaultAsync();
        });

        public override string ToString() => $"{Method.ReflectedType!.Name}.{Method.Name}({string.Join(", ", Method.GetParameters().Select(one => one.Name))})";
    }

    public IEnumerable<Call> All =>
        from each in _targets
        from found in each.Type.GetMethods(BindingFlags.Public | (each.Target is null ? BindingFlags.Static : BindingFlags.Instance))
        where found.DeclaringType != typeof(object) && !found.IsSpecialName && found.Name != nameof(Equals)
        where !found.GetParameters().Any(parameter => parameter.IsOut)
        let method = found.IsGenericMethod ? found.MakeGenericMethod([.. found.GetGenericArguments().Select(open => TypeFor(found, open))]) : found
        select new Call(each.Target, method, [.. method.GetParameters().Select(ArgumentFor)]);

    public static async Task<PublicCalls> OfAsync(HhsNode node)
    {
        var calls = new PublicCalls();
        var (set, text, list) =
            (await node.Objects.CreateAsync<SetHandle>(), await node.Objects.CreateAsync<TextHandle>(), await node.Objects.CreateAsync<SequenceHandle>());
        await text.InsertAsync(0, "text");
        await list.InsertAsync(0, "one", "two");
        var (space, map, items) = (await node.Objects.CreateAsync<SpaceHandle>(), await node.MapAsync<Item>("map"), await node.ListAsync<Item>("list"));
        await map.PutAsync("x", new(0));
        var counter = await space.AddCounterAsync("counter");
        object[] members =
        [
            counter, await space.AddSetAsync("set"), await space.AddGrowSetAsync("growset"), await space.AddListAsync("list"), await space.AddLogAsync("log"),
            await space.AddRecordAsync("record"), await space.AddRegisterAsync("register"), await space.AddTextAsync("text"),
            await space.AddMapAsync<Item>("typed map"), await space.AddListAsync<Item>("typed list"), await space.AddLogAsync<Item>("typed log"),
        ];
        object[] handles =
        [
            node.Devices, node.Members, node.Objects, node.Parts, node.Peers,
            node, set, set.Object, text, text.Typing(), list, list.Typing(), space, new Transaction().Increment(counter),
            await node.Objects.CreateAsync<CounterHandle>(), await node.Objects.CreateAsync<GrowSetHandle>(),
            await node.Objects.CreateAsync<LogHandle>(), await node.Objects.CreateAsync<RecordHandle>(),
            await node.Objects.CreateAsync<RegisterHandle>(), await node.CapabilitiesAsync("team", new Dictionary<string, string[]> { ["x"] = ["creator"] }),
        ];
        calls._targets.AddRange([.. handles.Concat(members).Select(target => (target, target.GetType()))]);
        calls._targets.AddRange([(map, typeof(IReplicatedMap<Item>)), (items, typeof(IReplicatedList<Item>))]);
        calls._targets.AddRange([(null, typeof(HhsNode)), (null, typeof(Requirement))]);
        calls._targets.Add((await node.LogAsync<Item>("log"), typeof(IReplicatedLog<Item>)));
        calls._targets.Add((await node.SpaceAsync<Shop>("shop"), typeof(IReplicatedSpace<Shop>)));
        calls._values.AddRange([.. members, .. handles, (await space.TransactAsync(tx => tx.Increment(counter))).Account, counter.AtLeast(0)]);
        await set.AddAsync("changed");
        calls._values.Add((await set.Object.HistoryAsync())[0]);
        calls.AddValues(node, set.Object);
        return calls;
    }

    private void AddValues(HhsNode node, ObjectHandle some)
    {
        var conflict = new Conflict("", [new(some.Id, null, "x")]);
        _values.AddRange(
        [
            "x", 1, 1L, some.Id, node.KeyId, node.PublicKey, node.System, ActorRefs.Nobody, Position.Of(some.Id), (Literal)"x", CounterPayloads.Create("x"),
            new FieldName("x"), ("x", "x"), ("x", (Literal)"x"), new Item(1), KeyValuePair.Create("x", new Item(1)),
            conflict, new ItemConflict("x", "N", conflict), PartSelection.All, MemberRight.Write, new TextSplice(0, 0, "x"),
            new SetMessages.Add("x"), new SetMessages.Contents(), new SetMessages.Changes(), new Audience.Keys([node.KeyId]),
            new SetOptions { Seed = "x" }, new SpaceOptions { Seed = "x", Creators = [node.PublicKey] }, new HhsSettings(),
            new Dictionary<string, string[]> { ["x"] = ["creator"] }, TypeRegistry.BuiltIn.Describe(SetType.Id)!.Operation("add")!,
            (Func<Item, Item>)(item => new(item.N + 1)), (Expression<Func<Item, int>>)(item => item.N),
            (Func<Shop, MapMember<Item>>)(shop => shop.Items), (Func<Shop, ListMember<Item>>)(shop => shop.Queue),
            (Func<Shop, LogMember<Item>>)(shop => shop.Sales), (Func<Shop, CountersMember>)(shop => shop.Stock),
            (Func<Shop, SpaceSnapshot, Item>)((_, _) => new(1)), (Action<Shop, Transaction>)((shop, tx) => tx.Increment(shop.Stock, "x")),
            (Action<Transaction>)(tx => tx.Increment(_values.OfType<CounterMember>().First())), (Func<SpaceOptions, SpaceOptions>)(options => options),
        ]);
        Assert.True(ObjectInvitations.TryWrite(some.Id, "", node.KeyId.Hash, [], [], out byte[] invitation, out _));
        _byName["invitation"] = InvitationUri.Write(invitation);
        _byName["card"] = CardText.Write(Card.Create(new MemberSecret(SecretKey.Generate(SystemRandom.Instance)), new(node.Identity)));
        _byName["original"] = RuleSet.Newest.Name;
        _byName["part"] = "all";
    }

    private static Type TypeFor(MethodInfo method, Type open) => (method.Name, open.Name) switch
    {
        (_, "THandle") => typeof(SetHandle),
        (_, "TValue") => typeof(int),
        (nameof(SpaceHandle.MemberAsync), _) => typeof(CounterMember),
        (nameof(HhsNode.SpaceAsync), _) => typeof(Shop),
        _ => typeof(Item),
    };

    private object? ArgumentFor(ParameterInfo parameter)
    {
        // A call that names a TypeScript version refuses a type that this version lacks.
        if (parameter.Name == "createPayload" && ((MethodInfo)parameter.Member).GetParameters().Any(other => other.Name == "original"))
            return SetPayloads.Create(new() { Seed = "x" }, forOriginals: true);
        return _byName.GetValueOrDefault(parameter.Name!) ?? ValueOf(parameter.ParameterType);
    }

    private object? ValueOf(Type type)
    {
        if (_values.Find(type.IsInstanceOfType) is { } value) return value;
        if (ItemTypeOf(type) is not { } itemType) return type.IsValueType ? Activator.CreateInstance(type) : null;
        var one = Array.CreateInstance(itemType, 1);
        one.SetValue(ValueOf(itemType), 0);
        return one;
    }

    /// <summary>The type of the items of a list; null for all else.</summary>
    public static Type? ItemTypeOf(Type type) =>
        type.GetElementType() ?? (type.GenericTypeArguments is [var item] && type.IsAssignableFrom(item.MakeArrayType()) ? item : null);

}
