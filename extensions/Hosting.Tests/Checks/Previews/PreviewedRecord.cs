using System.Diagnostics.CodeAnalysis;
using System.Text;
using Hhs.Actors.Collections;
using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Capabilities;
using Hhs.Model.Types.Record;
using Hhs.Replicas;

namespace Hhs.Hosting.Tests.Login.Previews;

/// <summary>The server's copy of a list with permissions, without any I/O. One seed gives the same entries and hashes in every run.</summary>
internal sealed class PreviewedRecord : IForeignObjects, IRandomSource, IPayloadSource
{
    private readonly SecretKey _owner;
    private readonly LocalObject _permissions;
    private readonly Replica _replica;
    private readonly Dictionary<ContentHash, Literal.Map> _payloads = [];
    private readonly HashSet<(string Key, string Name, Literal Value)> _written = [];
    private int _offeredCount;

    public PreviewedRecord(int seed = 0)
    {
        Random = new(seed);
        (_owner, Writer, OtherWriter) = (SecretKey.Generate(this), SecretKey.Generate(this), SecretKey.Generate(this));
        var permissions = CapabilityPayloads.Create(CapabilityType.Ours, "p", [_owner.PublicKey], new Dictionary<string, string[]> { ["write"] = [] });
        _permissions = Open([Entry.Make(permissions, Position.Empty)]);
        var requirements = new Dictionary<string, string> { [AuthorityRules.All] = "write" };
        var rules = new AuthorityRules($"{_permissions.Replica.Id}", requirements, [], RefAdvanceCreators: true);
        var create = Entry.Make(rules.WriteTo(RecordPayloads.Create("r")), Position.Empty);
        _replica = Replica.Reopen(create.Hash, new DagLog(), this, TypeRegistry.BuiltIn, this, this);
        Admit(create);
        foreach (var key in (SecretKey[])[Writer, OtherWriter])
            ChangePermissions(Heads, new CapabilityMessages.AddIdentity(key.PublicKey), new CapabilityMessages.Grant(key.KeyId, "write"));
        Start = Heads;
    }

    public Random Random { get; }

    public SecretKey Writer { get; }

    public SecretKey OtherWriter { get; }

    /// <summary>The first version at which both writers may write.</summary>
    public DagVersion Start { get; }

    public List<Entry> Entries { get; } = [];

    public int PayloadReads { get; private set; }

    public ReplicatedRecord Record => (ReplicatedRecord)_replica.Object!;

    public DagLog Log => _replica.Log;

    public DagVersion Heads => Log.FrontierVersion;

    /// <summary>Parses JSON that has single quotes.</summary>
    public static Literal Json(string text) => LiteralReader.ReadTrusted(Encoding.UTF8.GetBytes(text.Replace('\'', '"').Replace("null", """{"null":true}""")));

    public static Literal.Map Set(string fields) => Literal.Map.Of(("action", "set"), ("fields", Json(fields)));

    public LocalObject NewDevice() => Open(Entries);

    public Entry Sign(Literal.Map operation, DagVersion? at = null, SecretKey? author = null) =>
        Sign(new ObjectMessages.Operation(operation), at, author);

    public Entry Sign(IObjectCommand command, DagVersion? at = null, SecretKey? author = null) =>
        Entry.Make(command.Build(Record, at ?? Heads, author ?? Writer, out _)!, Log.PositionOf(at ?? Heads));

    public ProposedWrite Preview(Entry entry) => new CollectionPreview(isList: true).Of(Record, entry);

    /// <summary>Appends an entry unchecked, and returns its version.</summary>
    public DagVersion Admit(Entry entry)
    {
        _payloads[entry.Hash] = (Literal.Map)entry.Payload;
        Assert.IsType<Judgement.Admitted>(_replica.Admit(entry));
        Entries.Add(entry);
        return Log.VersionOf(Log.Count - 1);
    }

    public DagVersion Write(string fields, DagVersion? at = null) => Admit(Sign(Set(fields), at));

    public void ChangePermissions(DagVersion at, params IObjectCommand[] changes)
    {
        Assert.Null(_permissions.Write(changes, _owner).Refused);
        Admit(Sign(new CapabilityMessages.AdvanceReference(), at, _owner));
    }

    /// <summary>Admits an entry unless its preview refuses it, and asserts that readers then see exactly the previewed changes.</summary>
    public ProposedWrite Offer(Entry entry)
    {
        var preview = Preview(entry);
        if (preview.Refusals.Count > 0) return preview;
        var once = new CollectionPreview(isList: true) { IsOncePerWrite = true }.Of(Record, entry);
        var before = Items();
        Admit(entry);
        var after = Items();
        _offeredCount++;
        AssertAllIsWritten(once, before, after);

        var changes = preview.Changes.Cast<StoredItemChange>().ToLookup(change => change.Key);
        foreach (string key in before.Keys.Union(after.Keys).Union(changes.Select(group => group.Key)))
        {
            var (old, now) = (before.GetValueOrDefault(key), after.GetValueOrDefault(key));
            Assert.All(changes[key], change => Assert.Equal(old, change.Before));
            if (old is null && now is null) continue;
            var expected = changes[key].LastOrDefault() is { } merged ? merged.After : old;
            Assert.True(Equals(expected, now), $"'{key}' was {old}, and is {now} instead of {expected}, after {entry.Payload}");
        }
        Assert.Equal(before.Keys.Where(key => !changes.Contains(key)), after.Keys.Where(key => !changes.Contains(key)));
        return preview;
    }

    public bool TryGet(ContentHash id, [NotNullWhen(true)] out ReplicatedObject? obj) => (obj = _permissions.Replica.Object) is not null;

    public void Fill(Span<byte> bytes) => Random.NextBytes(bytes);

    public Literal.Map PayloadOf(ContentHash entry)
    {
        PayloadReads++;
        return _payloads[entry];
    }

    // A check that runs once for each write must be called for each changed item, and must have been shown each value that becomes visible.
    private void AssertAllIsWritten(ProposedWrite once, OrderedDictionary<string, Literal?> before, OrderedDictionary<string, Literal?> after)
    {
        bool hasUnchecked = Log.Count > Start.Tips[0] + 1 + _offeredCount;
        var calls = once.Changes.Cast<StoredItemChange>().ToDictionary(change => change.Key);
        Assert.All(before.Keys.Union(after.Keys).Except(calls.Keys), key => Assert.Equal(before.GetValueOrDefault(key), after.GetValueOrDefault(key)));
        foreach (var (key, call) in calls.Where(call => call.Value.Write is not null))
        {
            foreach (var (name, value) in ((Literal.Map)LiteralReader.ReadTrusted(call.Write!.Values)).Entries) _written.Add((key, name, value));
            foreach (var (name, value) in (after.GetValueOrDefault(key) as Literal.Map ?? Literal.Map.Empty).Entries)
            {
                bool mayBeSum = new PresentItems(Record).IsCounter(ItemLayout.Field(key, name));
                Assert.True(hasUnchecked || mayBeSum || _written.Contains((key, name, value)), $"'{key}' has {value} in '{name}', which no call has shown");
            }
        }
    }

    // Reads the list with the query that apps use.
    private OrderedDictionary<string, Literal?> Items()
    {
        var items = (IReadOnlyList<StoredItem>)new ListMessages.Get().Answer(Record, Heads);
        return new(items.Select(item => KeyValuePair.Create(item.Key, StoredItemChange.ValueOf(item))));
    }

    private LocalObject Open(List<Entry> entries)
    {
        var payloads = new PayloadStore(entries[0].Hash, new MemoryJournal(), 0);
        var replica = ReplicaStorage.Load(entries[0].Hash, payloads.Journal, payloads, TypeRegistry.BuiltIn, this, this);
        var local = new LocalObject(replica, payloads) { ReadsUnstored = true };
        local.Judge(entries);
        return local;
    }
}
