using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Groups;
using Hhs.Hosting.Tests.Login;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types.Counter;
using Hhs.Peer;
using Hhs.Replicas;

namespace Hhs.Hosting.Tests.Stress;

/// <summary>Calls of the public API of an app's peer. Each write that returns leaves a check for the next start.</summary>
/// <param name="app">The peer, with a server and a relay.</param>
/// <param name="friend">Another peer, which shares a counter.</param>
/// <param name="folder">A folder for files.</param>
internal sealed partial class PeerWorkload(HhsPeer app, PeerWorkload.Friend friend, string folder)
{
    private readonly ConcurrentQueue<(string Call, Func<HhsPeer, Task<bool>> IsStored)> _written = [];
    private readonly IReplicatedMap<Card> _board = Board(app), _gifts = Gifts(app);
    private readonly IReplicatedList<Card> _list = List(app);
    private readonly IReplicatedLog<Card> _log = Log(app);
    private int _count;

    /// <summary>Calls that end by themselves.</summary>
    public IReadOnlyList<Call> Calls =>
    [
        Sync(() => (app.Folder, app.Peers, app.Via, app.Server, app.Token, app.Name, app.FetchMax, app.Warn, app.MigrationProgress)),
        Sync(() => (app.RequireLogin, app.VerifyAllSignatures, app.Types, app.StoreKey, app.OldStoreKeys)),
        Of(() => app.OpenAsync()),
        Sync(ReadPauseState),
        Sync(() => (app.KeyId, app.PublicKey, app.Connections.Count)),
        Of(() => app.ForgetPeerAsync($"{app.KeyId}@ws://127.0.0.1:1")),
        Of(() => app.SyncAsync(Hang.Wait)),
        Of(() => app.SyncAsync(TimeSpan.Zero)),
        Of(() => app.SyncStatesAsync(BoardName).FirstAsync().AsTask()),
        Of(() => app.UnsavedKeysAsync(BoardName).FirstAsync().AsTask()),
        Of(() => app.StoreSyncStatesAsync().FirstAsync().AsTask()),
        Of(() => app.CloseCollectionAsync("boards/unused")),
        Of(() => app.Maps("boards", WorkloadJson.Default.Card)["a"].CountAsync()),
        Of(() => app.Rows(BoardName).Table(WorkloadJson.Default.Card).CountAsync()),
        Of(() => app.Map<Card>(BoardName).CountAsync()),
        Of(() => app.List<Card>("list", isPrivate: true).ToListAsync()),
        Of(() => app.Log<Card>("log", isPrivate: true).CountAsync()),
        Of(() => app.RejectedAsync(BoardName, WorkloadJson.Default.Card)),
        Of(() => app.DismissRejectedAsync(BoardName)),
        Write(key => _board.PutAsync(key, new(key)), async (next, key) => await Board(next).GetAsync(key) is not null),
        Write(key => Board(app).SaveAsync(key, new(key)), async (next, key) => await Board(next).GetAsync(key) is not null),
        Write(key => _gifts.AddAsync(new(key)), async (next, key) => (await Gifts(next).WhereAsync(card => card.Title, key)).Count == 1),
        Write(UpdateAsync, async (next, key) => await Gifts(next).GetAsync(key) is { Done: true }),
        Write(RemoveAsync, async (next, key) => await Board(next).GetAsync(key) is null),
        Write(InsertAsync, async (next, key) => (await List(next).ToListAsync()).Any(row => row.Item?.Title == key)),
        Write(key => _log.AppendAsync(new(key)), async (next, key) => (await Log(next).ReadAsync()).Any(row => row.Item?.Title == key)),
        Write(async key => await (await Text(app)).InsertAsync(0, key), async (next, key) => (await (await Text(next)).TextAsync()).Contains(key)),
        Write(async key => await (await app.SequenceAsync("sequence")).InsertAsync(0, key),
            async (next, key) => (await (await next.SequenceAsync("sequence")).ItemsAsync()).Contains(key)),
        Write(async key => await (await app.LogAsync("values")).AppendAsync(key),
            async (next, key) => (await (await next.LogAsync("values")).RecordsAsync()).Any(record => record.Value.Equals((Literal)key))),
        Write(async key => await (await app.CounterAsync(key)).IncrementAsync(), async (next, key) => await (await next.CounterAsync(key)).ValueAsync() == 1),
        Write(async key => await (await app.RegisterAsync(key)).SetAsync(key),
            async (next, key) => await (await next.RegisterAsync(key)).ValueAsync() is not null),
        Write(async key => await (await app.RecordAsync("record")).SetAsync(key, key),
            async (next, key) => await (await next.RecordAsync("record")).ValueAsync(key) is not null),
        Write(async key => await (await app.SetAsync("set")).AddAsync(key), async (next, key) => await (await next.SetAsync("set")).ContainsAsync(key)),
        Write(async key => await (await app.GrowSetAsync("grow")).AddAsync(key),
            async (next, key) => await (await next.GrowSetAsync("grow")).ContainsAsync(key)),
        Write(async key => await (await app.SpaceAsync("space")).AddCounterAsync(key),
            async (next, key) => (await (await next.SpaceAsync("space")).MembersAsync()).Any(member => member.Name == key)),
        Write(async key => await (await app.SpaceAsync<Shop>("shop")).TransactAsync((shop, transaction) => transaction.Increment(shop.Stock, key)),
            async (next, key) => (await (await next.SpaceAsync<Shop>("shop")).ReadAsync(shop => shop.Stock)).GetValueOrDefault(key) == 1),
        Write(async key => await Notes(await app.Groups.OpenAsync<Town>("group", TownRules, sealer: $"{app.KeyId}")).PutAsync(key, new(key)),
            async (next, key) => await Notes(await next.Groups.OpenAsync<Town>("group")).GetAsync(key) is not null),
        Of(() => app.Groups.JoinAsync<Town>("other group", friend.Invitation, WorkloadJson.Default)) with { Refusal = "not a group" },
        Write(AttachAsync, async (next, key) => (await next.Attachments.StatusAsync((await Gifts(next).GetAsync(key))!.File!)).Here == FileBytes),
        Of(() => Task.WhenAll(_board.ToDictionaryAsync(), _board.CountAsync(), _board.ConflictsAsync(), _board.AuthorsAsync(), _board.UnreadableAsync())),
        Of(() => _gifts.OrderBy(card => card.Title).Take(3).WatchAsync().FirstAsync().AsTask()),
        Of(async () => await (await _gifts.RecordAsync()).Object.HistoryAsync()),
        Of(async () => await (await _gifts.RecordAsync()).Object.MembersAsync()),
        Of(async () => await (await Text(app)).Object.Presence.SetAsync(Literal.Map.Of(("cursor", "1")))),
        Of(LoadLiveListAsync),
        Of(OpenProtectedAsync),
        Of(RefuseProtectedCollectionsAsync),
        Write(CreateAndNameAsync, async (next, key) => (await next.FollowAsync((await next.IdOfAsync(key))!.Value)).TypeId == CounterType.Id),
        Of(() => app.Attachments.FreeAsync()),
        Of(() => Task.WhenAll(app.Devices.WordsAsync(), app.Devices.CardAsync(), app.Devices.NewWordsAsync(), app.Devices.ListAsync())),
        Of(() => app.Devices.ForgetWordsAsync()),
        Of(() => app.Devices.NameAsync(app.KeyId, "phone")),
        Of(() => app.Members.NameAsync(friend.Key, "Bob")),
        Of(async () => await app.Members.PreviewUndoAsync((await _gifts.RecordAsync()).Id, app.KeyId)),
        Of(async () => await (await app.FollowAsync<CounterHandle>((await app.JoinAsync(friend.Invitation)).Id)).ValueAsync()),

        // These two depend on the relay's connection, which each SyncAsync closes.
        Of(() => _list.InviteAsync()) with { Refusal = "no connected peer has" },
        Of(async () => await app.DropIfSyncedAsync((await app.CounterAsync(NextKey())).Id)) with { Refusal = "no connected peer has" },
    ];

    /// <summary>Calls that only the disposal ends.</summary>
    public IReadOnlyList<Call> EndlessCalls =>
    [
        Of(() => _board.ChangesAsync().CountAsync().AsTask()),
        Of(() => _list.ChangesSinceAsync(null).CountAsync().AsTask()),
        Of(() => _log.ChangesAsync().CountAsync().AsTask()),
        Of(() => _gifts.Take(3).WatchAsync().CountAsync().AsTask()),
        Of(() => app.SyncStatesAsync(BoardName).CountAsync().AsTask()),
        Of(async () => await (await Text(app)).Object.Presence.ChangesAsync().CountAsync()),
        Of(async () => await (await app.SpaceAsync<Shop>("shop")).WatchReviewAsync().CountAsync()),
        Of(async () => await (await app.FollowAsync<TextHandle>(CanonicalJson.Hash("nobody has this"))).WhenHereAsync()),
    ];

    /// <summary>The writes that have returned, and that a peer on the same folder lacks.</summary>
    public async Task<IReadOnlyList<string>> LostWritesAsync(HhsPeer next)
    {
        Assert.NotEmpty(_written);
        var lost = new List<string>();
        foreach (var (call, isStored) in _written) if (!await isStored(next)) lost.Add(call);
        return lost;
    }

    private object ReadPauseState()
    {
        EventHandler handler = (_, _) => { };
        app.PausedChanged += handler;
        app.PausedChanged -= handler;
        return app.IsPaused || app.WasCleared;
    }

    private async Task UpdateAsync(string key)
    {
        await _gifts.PutAsync(key, new(key));
        await _gifts.UpdateAsync(key, card => card with { Done = true });
    }

    private async Task RemoveAsync(string key)
    {
        await _board.PutAsync([KeyValuePair.Create(key, new Card(key))]);
        Assert.True(await _board.RemoveAsync(key));
    }

    private async Task InsertAsync(string key)
    {
        await _list.InsertAsync(0, new("first"));
        await _list.MoveAsync(await _list.AddAsync(new(key)), 0);
    }

    private async Task AttachAsync(string key)
    {
        var file = await app.Attachments.AddAsync(new MemoryStream(new byte[FileBytes]), "photo.bin");
        await _gifts.PutAsync(key, new(key, File: file));
        Assert.Equal(FileBytes, new FileInfo(await app.Attachments.SaveAsync(file, folder)).Length);
    }

    private async Task OpenProtectedAsync()
    {
        var team = await TeamAsync();
        var rules = team.RequireAll("write");
        await Task.WhenAll(
            app.SequenceAsync("our sequence", rules), app.LogAsync("our values", rules), app.CounterAsync("our counter", rules),
            app.RegisterAsync("our register", rules), app.RecordAsync("our record", rules), app.SetAsync("our set", rules), app.GrowSetAsync("our grow", rules),
            app.SpaceAsync("our space", space => space), app.SpaceAsync<Shop>("our shop", space => space));
        await team.GrantNowAsync(Colleague, "write");
    }

    // The server decides who may write these.
    private async Task RefuseProtectedCollectionsAsync()
    {
        var (rules, type) = ((await TeamAsync()).RequireAll("write"), WorkloadJson.Default.Card);
        Func<object>[] calls =
        [
            () => app.Map("ours", type, rules), () => app.List("ours", type, rules), () => app.Log("ours", type, rules),
            () => app.Map<Card>("ours", rules), () => app.List<Card>("ours", rules), () => app.Log<Card>("ours", rules), () => app.TextAsync("ours", rules),
        ];
        foreach (var call in calls) Assert.Throws<InvalidOperationException>(call);
    }

    private Task<CapabilitiesHandle> TeamAsync() => app.CapabilitiesAsync("team", new Dictionary<string, string[]> { ["write"] = [] });

    private async Task CreateAndNameAsync(string key) => await app.NameAsync((await app.CreateAsync(CounterPayloads.Create(key))).Id, key);

    private async Task LoadLiveListAsync()
    {
        using var rows = _board.Live();
        await rows.Loaded;
    }

    private Call Write(Func<string, Task> write, Func<HhsPeer, string, Task<bool>> isStored, [CallerArgumentExpression(nameof(write))] string name = "") =>
        new(name, async () =>
        {
            string key = NextKey();
            await write(key);
            _written.Enqueue((name, next => isStored(next, key)));
        });

    private string NextKey() => $"key{Interlocked.Increment(ref _count):D4}";

    private static Call Of(Func<Task> run, [CallerArgumentExpression(nameof(run))] string name = "") => new(name, run);

    private static Call Sync(Func<object> read, [CallerArgumentExpression(nameof(read))] string name = "") => new(name, () => Task.FromResult(read()));

    private static IReplicatedMap<Card> Board(HhsPeer peer) => peer.Map(BoardName, WorkloadJson.Default.Card);

    private static IReplicatedMap<Card> Gifts(HhsPeer peer) => peer.Map("gifts", WorkloadJson.Default.Card, isPrivate: true);

    private static IReplicatedList<Card> List(HhsPeer peer) => peer.List("list", WorkloadJson.Default.Card, isPrivate: true);

    private static IReplicatedLog<Card> Log(HhsPeer peer) => peer.Log("log", WorkloadJson.Default.Card, isPrivate: true);

    private static IReplicatedMap<Note> Notes(IGroup<Town> town) => town.Map(maps => maps.Notes);

    private static Task<TextHandle> Text(HhsPeer peer) => peer.TextAsync("text", isPrivate: true);

    /// <summary>A call, with its source text as the name.</summary>
    public sealed record Call(string Name, Func<Task> RunAsync)
    {
        /// <summary>Words of the one refusal that it may get; null for none.</summary>
        public string? Refusal { get; init; }
    }

    public sealed record Friend(KeyId Key, string Invitation);

    public sealed record Shop(CountersMember Stock);

    public sealed record Note(string Text);

    public sealed record Town(MapMember<Note> Notes);

    [JsonSerializable(typeof(Card))]
    [JsonSerializable(typeof(Note))]
    private sealed partial class WorkloadJson : JsonSerializerContext;

    private static readonly PublicKey Colleague = SecretKey.Generate(SystemRandom.Instance).PublicKey;

    private const string BoardName = "boards/a";
    private const string TownRules = """{ "maps": { "Notes": { "fields": { "text": "string" }, "add": {} } } }""";
    private const int FileBytes = 1000;
}
