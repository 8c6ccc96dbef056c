using Hhs.Actors.Collections;
using Hhs.Hosting.Tests.Login.Transactions;
using Hhs.Login;
using Hhs.Loop;
using Hhs.Model.Hashing;
using Hhs.Peer.Tests.Store;
using Microsoft.Extensions.DependencyInjection;
using static Hhs.Hosting.Tests.Login.Replay.PartsServer;

namespace Hhs.Hosting.Tests.Login.Replay;

/// <summary>A server saves Ann's writes to one collection, and only Eve's device hears of that. The server is then restored without them.</summary>
/// <remarks>The restored server refuses the word "bad", and changes of a "frozen" part. It has ten pens in its shop, and a pen in its map.</remarks>
internal sealed class LostWrites(string name) : IAsyncDisposable
{
    private readonly List<DataFolder> _folders = [];
    private readonly MemoryFile _ofEve = new();
    private byte[] _beforeWrites = [], _withoutReceipt = [];
    private ContentHash _lostHead;
    private TeamServer? _server;
    private volatile bool _isStrict;

    public TeamServer Server => _server!;

    public DataFolder Folder => _folders[^1];

    /// <summary>Ann's offline writes.</summary>
    public required Func<UserDevice, Task> Write { get; init; }

    /// <summary>Ann's next offline writes, which the server does not get before the restore.</summary>
    public Func<UserDevice, Task>? WriteUnsent { get; init; }

    /// <summary>Eve's writes after she has seen Ann's. The backup lacks them too.</summary>
    public Func<UserDevice, Task>? BeforeFailure { get; init; }

    /// <summary>While true, the check fails for a part named "postponed". That write and the later ones stay unsaved.</summary>
    public bool PostponesWrites { get; set; }

    /// <summary>Whether the map has a check. The other collections always have one.</summary>
    public bool IsMapChecked { get; init; } = true;

    /// <summary>Runs the server as an instance of a cluster, with a database in the place of each folder.</summary>
    public PostgresInstances? Cluster { get; init; }

    public async Task RunAsync()
    {
        await StartAsync(new());
        await Server.Parts().PutAsync("pen", new("pen"));
        await Server.Steps().AddAsync(new("first"));
        await Server.Shop().RestockAsync(10);
        await (await SyncAsync("eve", _ofEve)).DisposeAsync();
        var ofAnn = new MemoryFile();
        byte[] sent;
        await using (var offline = await SyncAsync("ann", ofAnn))
        {
            await offline.LeaveAsync();
            _beforeWrites = await offline.Peer.Loop.GetAsync<byte[]>(() => [.. ofAnn.Bytes]);
            await Write(offline);
            sent = await offline.Peer.Loop.GetAsync<byte[]>(() => [.. ofAnn.Bytes]);
            if (WriteUnsent is not null) await WriteUnsent(offline);
            _withoutReceipt = await offline.Peer.Loop.GetAsync<byte[]>(() => [.. ofAnn.Bytes]);
        }
        var backup = await BackUpAsync();
        await using (UserDevice ann = await SyncAsync("ann", new() { Bytes = sent }), eve = await SyncAsync("eve", _ofEve))
        {
            var id = eve.IdOf(name);
            await ReceiveAllAsync(eve);
            if (BeforeFailure is not null) await BeforeFailure(eve);
            await eve.SavedAsync(name);
            await ReceiveAllAsync(eve);
            _lostHead = (await (await Server.Node.OpenAsync(id)).LogAsync().LastAsync()).Hash;
        }
        _isStrict = true;
        await RestoreAsync(backup);
    }

    /// <summary>Connects Ann's device as it was before it got its receipt, and waits for the verdicts.</summary>
    public Task<UserDevice> ConnectAnnAsync() => SyncAsync("ann", CopyStoreOfAnn());

    /// <summary>Returns a copy of that device's store.</summary>
    public MemoryFile CopyStoreOfAnn() => new() { Bytes = [.. _withoutReceipt] };

    /// <summary>Connects Eve's device as it was at the failure, and waits until it and the server have the same entries.</summary>
    /// <param name="instance">Another instance of the cluster, to which Eve connects.</param>
    public async Task<UserDevice> BringBackAsync(TeamServer? instance = null)
    {
        var eve = await SyncAsync("eve", new() { Bytes = [.. _ofEve.Bytes] }, instance);
        // The store has an entry a moment before the object shows it.
        var collection = await Server.Node.OpenAsync(eve.IdOf(name));
        await Eventually.Holds(async () => await collection.LogAsync().AnyAsync(entry => entry.Hash == _lostHead), "the lost writes are back");
        await ReceiveAllAsync(eve);
        return eve;
    }

    public async Task ReceiveAllAsync(UserDevice device)
    {
        var log = await (await Server.Node.OpenAsync(device.IdOf(name))).LogAsync().ToListAsync();
        await Eventually.Holds(() => log.TrueForAll(entry => device.Peer.Journal.Contains(device.IdOf(name), entry.Hash)), "the device has all entries");
    }

    /// <summary>Signs a copy of Ann's device out, which retires her key. She may repeat that key's unsaved writes.</summary>
    public async Task SignAnnOutAsync()
    {
        await using (var copy = await SyncAsync("ann", new() { Bytes = [.. _beforeWrites] })) await copy.Peer.Login.SignOutAsync(lose: true);
        await Server.AllGoneAsync("ann");
    }

    /// <summary>Returns the report's findings of one kind.</summary>
    public async Task<IEnumerable<RecoveryFinding>> FindingsAsync(RecoveryFindingKind kind) =>
        (await Server.Services.GetRequiredService<HhsStorage>().RecoveryReportAsync()).Findings.Where(finding => finding.Kind == kind);

    /// <summary>Stops the server, copies its folder, and starts it again.</summary>
    public async Task<DataFolder> BackUpAsync()
    {
        await Server.DisposeAsync();
        DataFolder folder = _folders[^1], backup = new();
        _folders.Insert(0, backup);
        foreach (string file in Directory.GetFiles(folder.Path)) File.Copy(file, Path.Combine(backup.Path, Path.GetFileName(file)));
        Cluster?.Copy(folder, backup);
        await StartAsync(folder);
        return backup;
    }

    public async Task RestoreAsync(DataFolder backup)
    {
        await Server.DisposeAsync();
        await StartAsync(backup);
    }

    /// <summary>Starts a second instance of the <see cref="Cluster"/>.</summary>
    public Task<TeamServer> AddInstanceAsync() => Cluster!.StartAsync(NewServer(), Folder, seed: Server);

    public async ValueTask DisposeAsync()
    {
        if (_server is not null) await _server.DisposeAsync();
        foreach (var folder in _folders) folder.Dispose();
    }

    /// <summary>Starts a device, and waits for the verdicts on its writes.</summary>
    public async Task<UserDevice> SyncAsync(string user, MemoryFile file, TeamServer? instance = null)
    {
        var device = await UserDevice.LogInAsync(instance ?? Server, user, new FileJournal(file));
        await device.Peer.Login.OpenAsync(name, default);
        await device.SavedAsync(name);
        return device;
    }

    private string? CheckSale(SpaceChange<Shop> change) => Judge(change.AddedTo(change.Members.Sales).Any(sale => sale!.Buyer == "bad"));

    private string? CheckPart(Change<Part> change)
    {
        if (PostponesWrites && change.After is { Name: "postponed" }) throw new IOException("Not now.");
        if (change.Before is { Name: "frozen" }) return Judge(isBad: true);
        return Judge(change.After is { Name: "bad" } && change.Before?.Name != "bad");
    }

    private string? Judge(bool isBad) => _isStrict && isBad ? "No." : null;

    private async Task StartAsync(DataFolder folder)
    {
        _folders.Remove(folder);
        _folders.Add(folder);
        _server = await (Cluster?.StartAsync(NewServer(), folder) ?? NewServer().StartAsync(folder));
    }

    private TeamServer NewServer() => new()
    {
        Rights = { [("ann", name)] = Access.Write, [("eve", name)] = Access.Write },
        Collections = Register,
    };

    private void Register(HhsBuilder hhs)
    {
        var parts = hhs.AddMaps<Part>("parts");
        if (IsMapChecked) parts.Check(CheckPart);
        hhs.AddLists<Part>("steps").Check(CheckPart).AddLogs<Part>("events").Check(CheckPart).AddSpaces<Shop>("shops").Check(CheckSale);
    }
}
