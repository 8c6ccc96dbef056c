using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Akka.Actor;
using Hhs.Actors.Collections;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Settings;
using Hhs.Actors.Spaces;
using Hhs.Hosting.Tests.Login;
using Hhs.Model.Identity;
using Hhs.Model.Types.Counter;
using Hhs.Peer;
using Hhs.Replicas;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.AppMessages;

/// <summary>The results of real calls pass through an app's serializer unchanged. Each call without required arguments is found by reflection.</summary>
/// <remarks>
/// A result fails here if it contains a list from a collection expression of an interface type, such as <c>IReadOnlyList&lt;T&gt; all = [.. items]</c>.
/// Newtonsoft.Json cannot create the compiler's class for that, so write <c>items.ToArray()</c>.
/// </remarks>
[Trait("Category", "Long")]
public sealed class RealResultsTests(AppSerializers serializers) : IClassFixture<AppSerializers>
{
    // Two nodes of one user write concurrently, and copy their logs without a connection.
    private readonly HhsSettings _ann = new() { Identity = SecretKey.Generate(SystemRandom.Instance) };
    private readonly List<string> _faults = [];

    [Fact(Timeout = Hang.Test)]
    public async Task The_results_of_collections_arrive_unchanged()
    {
        await using HhsNode node = await HhsNode.StartAsync(_ann), other = await HhsNode.StartAsync(_ann);
        var (map, list, log) = (node.Map<Card>("map"), node.List<Card>("list"), node.Log<Card>("log"));
        await map.PutAsync("a", new("first"));
        await other.Objects.NameAsync(await CopyAsync((await map.RecordAsync()).Object, other), "map");
        await map.PutAsync("a", new("second"));
        await other.Map<Card>("map").PutAsync("a", new("concurrent"));
        await CopyAsync((await other.Map<Card>("map").RecordAsync()).Object, node);
        Assert.NotEmpty(await map.ConflictsAsync());

        Check("keys", await list.AddRangeAsync([new("first"), new("second")]));
        Check("entry", await log.AppendAsync(new("first")));
        Check("where", await map.WhereAsync(card => card.Title, "second"));
        Check("map batch", await map.ChangesSinceAsync(null).FirstAsync());
        Check("list batch", await list.ChangesSinceAsync(null).FirstAsync());
        Check("log batch", await log.ChangesSinceAsync(null).FirstAsync());
        Check("query", await map.Take(5).WatchAsync().FirstAsync());
        await CheckCallsAsync(map, list, log, map.OrderBy(card => card.Title));
        MessageTypesTests.AssertNone(_faults);
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_results_and_changes_of_each_data_type_arrive_unchanged(bool isPrivate)
    {
        await using var node = await HhsNode.StartAsync(new() { Name = "Ann", Listen = [new("ws://127.0.0.1:0")] });
        await CheckTypeAsync<CounterHandle>((counter, _) => counter.IncrementAsync(2));
        await CheckTypeAsync<GrowSetHandle>((set, value) => set.AddAsync(value));
        await CheckTypeAsync<LogHandle>((log, value) => log.AppendAsync(value));
        await CheckTypeAsync<RecordHandle>((record, value) => record.SetAsync("field", value));
        await CheckTypeAsync<RegisterHandle>((register, value) => register.SetAsync(value));
        await CheckTypeAsync<SequenceHandle>((list, value) => list.InsertAsync(0, value));
        await CheckTypeAsync<SetHandle>((set, value) => set.AddAsync(value));
        await CheckTypeAsync<TextHandle>((text, value) => text.InsertAsync(0, value));
        await CheckCallsAsync(node.Objects, node.Peers, node.Parts, node.Devices);
        MessageTypesTests.AssertNone(_faults);

        // Two concurrent writes, so that the types with conflicts have one.
        async Task CheckTypeAsync<THandle>(Func<THandle, string, Task> write) where THandle : class
        {
            var handle = await node.Objects.CreateAsync<THandle>(isPrivate: isPrivate);
            ObjectHandle target = ((dynamic)handle).Object;
            var start = await VersionOfAsync(target);
            await write(handle, "one");
            await write(isPrivate ? handle : (THandle)((dynamic)handle).At(start), "two");
            Check($"{typeof(THandle).Name} delta", await target.CompareAsync(start, await VersionOfAsync(target)));
            Check($"{typeof(THandle).Name} log", await target.LogAsync().ToArrayAsync());
            await CheckCallsAsync(handle, target);
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_results_of_transactions_arrive_unchanged_and_a_copy_says_why_it_has_no_calls()
    {
        await using HhsNode node = await HhsNode.StartAsync(_ann), other = await HhsNode.StartAsync(_ann);
        var shops = await node.SpaceAsync<Shop>("shop");
        await shops.TransactAsync((shop, tx) => tx.Increment(shop.Stock, "pen"));
        var (members, space) = (await shops.MembersAsync(), await shops.SpaceAsync());
        var start = await VersionOfAsync(space.Object);
        await other.Objects.NameAsync(await CopyAsync(space.Object, other), "shop");
        var outcome = await shops.TransactAsync((_, tx) => Sell(tx));
        var otherShops = await other.SpaceAsync<Shop>("shop");
        await otherShops.TransactAsync((_, tx) => Sell(tx).Append(members.Sales, new("concurrent")));
        await CopyAsync((await otherShops.SpaceAsync()).Object, node);
        var lost = Assert.Single(await shops.ReviewAsync());

        Check("outcome", outcome);
        Check("refusal", new Status.Failure(await Assert.ThrowsAsync<TransactionRefusedException>(() => shops.TransactAsync((_, tx) => Sell(tx)))));
        Check("counters", await shops.ReadAsync(shop => shop.Stock));
        Check("map", await shops.ReadAsync(shop => shop.Articles));
        Check("log", await shops.ReadAsync(shop => shop.Sales));
        Check("list", await shops.ReadAsync(shop => shop.Wishes));
        Check("delta", await space.CompareAsync(start, await VersionOfAsync(space.Object)));
        Check("review", await shops.ReviewAsync());
        await CheckCallsAsync(space, space.Capabilities);
        MessageTypesTests.AssertNone(_faults);

        Assert.NotEmpty(lost.ItemsOf(shop => shop.Sales));
        Assert.All(serializers.CopiesOf(lost), copy => Assert.Throws<HhsException>(() => copy.ItemsOf(shop => shop.Sales)));
        Assert.All(serializers.CopiesOf(outcome), copy => Assert.Throws<HhsException>(() => copy.FatesAsync()));

        Transaction Sell(Transaction tx) => tx.Require(members.Stock.AtLeast("pen", 1)).Decrement(members.Stock, "pen")
            .Append(members.Sales, new("sale")).Put(members.Articles, "pen", new("sold")).Insert(members.Wishes, 0, new Card("ink"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_results_of_a_group_arrive_unchanged()
    {
        const string Rules = """{ "amend": {}, "maps": { "Notes": { "fields": { "text": "string" }, "add": { "No.": "key == 'a' || old.Notes[key].text == ''" } } } }""";
        await using var node = await HhsNode.StartAsync(new());
        var books = await node.Groups.OpenAsync<Book>("book", Rules);

        Check("outcome", await books.TransactAsync((book, tx) => tx.Put(book.Notes, "a", new("first"))));
        Check("amendment", await books.SetRulesAsync(Rules + " "));
        await books.WatchStatusAsync().FirstAsync(status => status.Unsealed == 0);
        Check("final", await books.ReadFinalAsync(book => book.Notes));
        var refused = await Assert.ThrowsAsync<TransactionRefusedException>(() => books.TransactAsync((book, tx) => tx.Put(book.Notes, "b", new("second"))));
        Check("refusal", new Status.Failure(refused));
        Check("reason", refused.Reason);
        await CheckCallsAsync(await node.OpenAsync<SpaceHandle>(books.Id));
        MessageTypesTests.AssertNone(_faults);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_results_of_a_server_and_its_device_arrive_unchanged()
    {
        await using var server = await new TeamServer
        {
            Collections = hhs => hhs.AddMaps<Card>("boards").Check((Change<Card> change) => change.After is { Title: "" } ? "no title" : null),
        }.StartAsync();
        using var folder = new DataFolder();
        await using var ann = new HhsPeer { Folder = folder.Path, Server = server.Address, Token = _ => Task.FromResult<string?>(TeamServer.TokenOf("ann")) };
        Check("first store state", await ann.StoreSyncStatesAsync().FirstAsync());
        await ann.Map<Card>("boards/a").AddAsync(new("saved"));
        await ann.Map<Card>("boards/a").AddAsync(new(""));

        Check("sync state", await ann.SyncStatesAsync("boards/a").FirstAsync(state => state is { Unsaved: 0, RejectedWrites.Count: > 0 }));
        Check("store state", await ann.StoreSyncStatesAsync().FirstAsync(state => state.Rejected.Count > 0));
        Check("unsaved keys", await ann.UnsavedKeysAsync("boards/a").FirstAsync());
        Check("rejected", await ann.RejectedAsync("boards/a", (JsonTypeInfo<Card>)JsonSerializerOptions.Web.GetTypeInfo(typeof(Card))));
        Check("connections", ann.Connections);
        Check("feed", await server.Boards.FeedAsync(new Dictionary<string, string>()).FirstAsync(batch => batch.Changes.Count > 0));
        Check("names", await server.Boards.NamesAsync());
        Check("devices", await server.Users.DevicesAsync("ann"));
        Check("report", await server.Services.GetRequiredService<HhsStorage>().RecoveryReportAsync());
        await CheckCallsAsync(server.Boards["a"], server.Node.Peers);
        MessageTypesTests.AssertNone(_faults);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_replies_of_a_nodes_actor_arrive_unchanged()
    {
        await using var node = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        var id = (await node.Objects.CreateAsync<CounterHandle>()).Id;
        object[] toObject =
        [
            new ObjectProtocol.Apply(new CounterMessages.Increment(1)), new ObjectProtocol.Apply(new RegisterMessages.Clear()),
            new ObjectProtocol.Ask(new CounterMessages.GetView()), new ObjectProtocol.Ask(new ObjectMessages.GetValue()),
            new ObjectProtocol.GetLog(0, 10), ObjectProtocol.GetProgress.Instance, new ObjectProtocol.Subscribe(new ObjectMessages.Changes()),
        ];
        object[] requests =
        [
            NodeProtocol.GetReady.Instance, MeshProtocol.GetPeers.Instance, ObjectsProtocol.GetObjects.Instance, new ObjectsProtocol.Open(id),
            new ObjectsProtocol.Create(CounterPayloads.Create("other")), .. toObject.Select(message => new ObjectsProtocol.ToObject(id, message)),
        ];
        foreach (object request in requests)
        {
            Check($"{request}", request);
            Check($"reply to {request}", await node.System.ActorSelection("/user/hhs").Ask(request, Hang.Wait));
        }
        MessageTypesTests.AssertNone(_faults);
    }

    private void Check(string name, object message) => _faults.AddRange(serializers.FaultsOf(name, message));

    private async Task CheckCallsAsync(params object[] targets)
    {
        foreach (object target in targets)
        {
            var reads = target.GetType().GetMethods().Where(IsRead).ToList();
            Assert.NotEmpty(reads);
            foreach (var read in reads)
            {
                var call = (Task)read.Invoke(target, [.. read.GetParameters().Select(one => one.HasDefaultValue ? one.DefaultValue : null)])!;
                object? result = await ResultOfAsync(call);
                if (result is null or RecordHandle or LogHandle or SpaceSnapshot) continue;   // A handle or view stays in its process.
                Check($"{target.GetType().Name}.{read.Name}", result);
            }
        }
    }

    // Some calls do not apply to the object, such as those for members. Their refusal is a message too.
    private static async Task<object?> ResultOfAsync(Task call)
    {
        try
        {
            await call;
            return call.GetType().GetProperty(nameof(Task<int>.Result))!.GetValue(call);
        }
        catch (HhsException refusal)
        {
            return new Status.Failure(refusal);
        }
    }

    private static bool IsRead(MethodInfo method) =>
        method is { IsGenericMethod: false, IsStatic: false, ReturnType.IsGenericType: true } && method.ReturnType.IsSubclassOf(typeof(Task))
        && method.GetParameters().All(one => one.IsOptional || one.ParameterType == typeof(CancellationToken));

    private static async Task<Model.Hashing.ContentHash> CopyAsync(ObjectHandle from, HhsNode to)
    {
        await to.Objects.TakeAsync(from.Id, await from.LogAsync().ToArrayAsync(), null, default);
        return from.Id;
    }

    private static async Task<Model.Dag.Position> VersionOfAsync(ObjectHandle target) => (await target.StatusAsync()).Frontier;

    private sealed record Note(string Text);

    private sealed record Book(MapMember<Note> Notes);

    private sealed record Shop(CountersMember Stock, MapMember<Card> Articles, LogMember<Card> Sales, ListMember<Card> Wishes);
}
