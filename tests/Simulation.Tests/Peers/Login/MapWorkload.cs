using Hhs.Actors.Collections;
using Hhs.Actors.Objects;
using Hhs.Hosting;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Record;
using Hhs.Replicas;

namespace Hhs.Simulation.Tests.Peers.Login;

/// <summary>Writes to a map with counters.</summary>
/// <remarks>
/// All users edit the shared items, which are never removed. Each edit sets a property of its own, and each addition adds another power of three.
/// So the final item shows how often each write has counted. A user also adds, corrects and removes items that no other user touches.
/// The contested item gets all kinds of concurrent writes. Those are not tracked, and test the preview.
/// </remarks>
internal class MapWorkload : Workload
{
    private readonly Dictionary<SimulatedDevice, TrackedWrite> _lastOfOwnItem = [];
    private int _additions, _ownItems;

    public override IWritePreview Preview { get; } = new CollectionPreview(isList: false);

    public override Literal.Map[] CreatePayloads(PublicKey server, string permissionsSeed, string seed) =>
        WithPermissions(RecordPayloads.Create(seed), server, permissionsSeed);

    public override IReadOnlyList<IObjectCommand> InitialWrites(ContentHash id) =>
        [new MapMessages.Put([.. InitialKeys.Select(key => Item(key, (Counter, 0d)))])];

    public override WriteCall NextUserWrite(SimulatedDevice device, Random random) => random.Next(12) switch
    {
        0 or 1 => Edit(device, [Shared[random.Next(Shared.Length)]], random),
        2 => Edit(device, Shared, random),
        3 or 4 or 5 => Add(device, random),
        6 or 7 or 8 => WriteOwnItem(device, random),
        _ => WriteContested(NewToken(device, random), random),
    };

    public override IObjectCommand NextServerWrite(ReplicatedObject target, Random random) => random.Next(3) == 0
        ? WriteContested("server", random).Commands[0]
        : new MapMessages.Put([Item(Shared[random.Next(Shared.Length)], (AppRules.Closed, random.Next(2) == 0))]);

    public override Literal.Map Forge(ReplicatedObject target, string token, Random random)
    {
        string item = StoredItem.Field(Contested, ""), last = StoredItem.Field(Contested, Last), counter = StoredItem.Field(Contested, Counter);
        var numbers = ((ReplicatedRecord)target).View(target.Scope.Log.FrontierVersion).Numbers;
        return random.Next(8) switch
        {
            0 => RecordPayloads.Set(("no item", token)),
            1 => RecordPayloads.Set((last, token)),
            2 => RecordPayloads.Set((item, Literal.Map.Of((Last, token), (Counter, 7d)))),
            3 => RecordPayloads.Set([(item, true), .. numbers.FieldsForAddition(counter, 1, random.Next(1_000))]),
            4 => RecordPayloads.Remove(random.Next(2) == 0 ? last : counter),
            5 => RecordPayloads.Add(last, RecordPayloads.Create(token)),
            6 => RecordPayloads.Set((StoredItem.Field("missing", Last), token)),
            _ => RecordPayloads.Set((item, true), (StoredItem.Field(Contested, "LAST"), token)),
        };
    }

    public override OrderedDictionary<string, Literal> Read(ReplicatedObject target, DagVersion at) =>
        new(ItemsOf(target, at).Select(item => KeyValuePair.Create(item.Key, StoredItemChange.ValueOf(item)!)));

    public override bool Reports(RejectedWrite rejected, TrackedWrite write) =>
        rejected.Key == write.Key && (write.IsRemoval ? rejected.Item is null : LastOf(rejected.Item) == write.Token);

    protected virtual IEnumerable<StoredItem> ItemsOf(ReplicatedObject target, DagVersion at) =>
        ((IReadOnlyList<StoredItem>)new MapMessages.Get().Answer(target, at)).OrderBy(item => item.Key, StringComparer.Ordinal);

    protected virtual IObjectCommand[] Insert(StoredItem item, Random random) => [new MapMessages.Put([item])];

    protected virtual IObjectCommand[] Remove(string key) => [new MapMessages.Remove(key)];

    private WriteCall Edit(SimulatedDevice device, string[] keys, Random random)
    {
        TrackedWrite[] writes = [.. keys.Select(key => Track(key, NewToken(device, random)))];
        return new("edits", [new MapMessages.Put([.. writes.Select(write => Item(write.Key, (write.Token, true), (Last, write.Token)))])], writes);

        TrackedWrite Track(string key, string token) => new(device, token, key, item => CountProperty(item, token));
    }

    /// <summary>Attaches a file to a shared item.</summary>
    public WriteCall Attach(SimulatedDevice device, Photo file, Random random)
    {
        string key = Shared[0], token = NewToken(device, random);
        var write = new TrackedWrite(device, token, key, item => CountProperty(item, token)) { File = file };
        return new("attaches", [new MapMessages.Put([Item(key, (token, file.Reference.ToLiteral()), (Last, token))])], write);
    }

    /// <summary>Edits an item that the server is about to erase. Returns null if the device does not show the item.</summary>
    /// <remarks>It uses the command of <c>UpdateAsync</c>, because the removal can arrive while the request is held.</remarks>
    public WriteCall? Annotate(SimulatedDevice device, string key, Random random)
    {
        var copy = device.Copy!;
        var seen = ItemsOf(copy.Replica.Object!, copy.Replica.Log.FrontierVersion).FirstOrDefault(item => item.Key == key);
        return seen is null ? null : new($"annotates '{key}'", [new MapMessages.Change(seen, Item(key, (Last, NewToken(device, random))))]);
    }

    /// <summary>Adds to the counter of a shared item.</summary>
    public WriteCall Add(SimulatedDevice device, Random random)
    {
        if (_additions == AdditionsMax) return Edit(device, Shared, random);
        string key = Shared[_additions % Shared.Length], token = NewToken(device, random);
        long amount = (long)Math.Pow(3, _additions++ / Shared.Length);
        var write = new TrackedWrite(device, token, key,
            item => (item as Literal.Map)?[Counter] is Literal.Number sum ? (int)((long)sum.Value / amount % 3) : 0) { IsAddition = true };
        return new($"adds {amount}", [new MapMessages.Put([Item(key, (Last, token)).Adding(Counter, amount)])], write);
    }

    private WriteCall WriteOwnItem(SimulatedDevice device, Random random)
    {
        string token = NewToken(device, random);
        var previous = _lastOfOwnItem.GetValueOrDefault(device);
        bool isNew = previous is null || previous.IsRemoval || !Read(device.Copy!).ContainsKey(previous.Key) || random.Next(3) == 0;
        // A restored device overwrites its own later write only once it has that back. Before, the two conflict, and either may win.
        isNew = isNew || (previous!.IsMissingFromBackup && previous.CountIn(Read(device.Copy!)) == 0);
        bool isRemoval = !isNew && random.Next(3) == 0;
        string key = isNew ? $"own{++_ownItems}" : previous!.Key;
        var write = _lastOfOwnItem[device] = new(device, token, key, item => (isRemoval ? item is null : LastOf(item) == token) ? 1 : 0);
        if (isNew) return new("inserts", Insert(Item(key, (Last, token)), random), write);
        previous!.OverwrittenBy = write;
        return isRemoval ? new("removes", Remove(key), write) : new("corrects", [new MapMessages.Put([Item(key, (Last, token))])], write);
    }

    private WriteCall WriteContested(string token, Random random) => random.Next(5) switch
    {
        0 => new("removes the contested item", Remove(Contested)),
        1 => new("adds to the contested item", [new AdditionMessages.Add(Contested, [(Counter, random.Next(1, 9))])]),
        2 => new("sets the contested counter", [new MapMessages.Put([Item(Contested, (Counter, 100d * random.Next(9)))])]),
        3 => new("removes a contested property", [new MapMessages.Put([Item(Contested, (Last, ItemJson.Absent))])]),
        _ => new($"sets the contested item to {token}", [new MapMessages.Put([Item(Contested, (Last, token))])]),
    };

    private static int CountProperty(Literal? item, string name) => (item as Literal.Map)?.Has(name) == true ? 1 : 0;

    private static string? LastOf(Literal? item) => (item as Literal.Map)?.Text(Last);

    private static StoredItem Item(string key, params ReadOnlySpan<(string, Literal)> properties) => new(key, true, Literal.Map.Of(properties));

    private static readonly string[] Shared = ["a", "b"];
    protected static readonly string[] InitialKeys = [.. Shared, Contested];

    private const string Contested = "contested", Counter = "count", Last = "last";
    private const int AdditionsMax = 40;   // Larger powers would not fit into a counter.
}
