using System.Text;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Protocols.Tests.Sync;

namespace Hhs.Protocols.Tests.Parts;

/// <summary>The entries of a <see cref="MemoryReplica"/> as an object of the model, whose state is what was added.</summary>
internal sealed class ModelCopy(MemoryReplica entries, TypeRegistry? types = null, IForeignObjects? foreign = null) : IPayloadSource
{
    private Replica? _open;

    /// <summary>The object, up to date with the entries.</summary>
    public ReplicatedObject Object
    {
        get
        {
            _open ??= Replica.Empty(entries.Id, this, types ?? new TypeRegistry(new Notes.Type()), foreign);
            for (int at = _open.Log.Count; at < entries.Count; at++)
            {
                var header = entries.HeaderAt(at);
                if (_open.Admit(Entry.Make(PayloadOf(header.Hash), header.PrevEntryHashes)) is not Judgement.Admitted) throw new InvalidOperationException("the object refuses what its copy took");
            }
            return _open.Object!;
        }
    }

    public DagVersion Now => Object.Scope.Log.FrontierVersion;

    public Literal.Map PayloadOf(ContentHash entry) =>
        entries.TryReadPayload(entry, out var json) && LiteralReader.TryRead(json.Span, out var payload, out _) ? (Literal.Map)payload : throw new KeyNotFoundException();
}

/// <summary>An object to which notes are added: under the note, its text once more and as much again as it says.</summary>
internal sealed class Notes(ObjectScope scope) : ReplicatedObject(scope)
{
    private readonly SortedDictionary<string, List<int>> _entries = new(StringComparer.Ordinal);
    private int _read;

    public override string TypeId => "test";

    public override Verdict Check(Literal payload, DagVersion at) => Verdict.Valid;

    public override IEnumerable<Tag> Describe(Literal.Map payload, ContentHash entry) => [];

    protected override IEnumerable<Tag> DescribeCreate() => [];

    public override ObjectDelta Delta(DagVersion start, DagVersion end) => throw new NotSupportedException();

    internal override bool SupportsSnapshots => true;

    internal override IEnumerable<StateCollection> StateAt(DagVersion at)
    {
        for (; _read < Scope.Log.Count; _read++)
        {
            if (Scope.PayloadOf(_read).Text("element") is not { } note) continue;
            if (!_entries.TryGetValue(note, out var entries)) _entries.Add(note, entries = []);
            entries.Add(_read);
        }
        yield return new(Collection, IsKeyed: true, () => _entries.Keys.Select(Find).OfType<StateItem>())
        {
            ChangedKeysSince = since => Scope.Log.EntriesBetween(since, at).Select(entry => Scope.PayloadOf(entry).Text("element")).OfType<string>().Select(note => (ReadOnlyMemory<byte>)Encoding.UTF8.GetBytes(note)),
            Find = key => Find(Encoding.UTF8.GetString(key.Span)),
        };
        yield return new(Ordered, IsKeyed: false, () => _entries.Keys.Select(Find).OfType<StateItem>().Select(item => item with { Key = default }));

        StateItem? Find(string note) => _entries.TryGetValue(note, out var entries) && entries.Exists(entry => Scope.Log.Includes(at, entry)) ? ItemOf(note) : null;
    }

    /// <summary>What the state has of a note: "x*500" is 500 long.</summary>
    public static StateItem ItemOf(string note) =>
        new(Encoding.UTF8.GetBytes(note), CanonicalJson.Write(note.IndexOf('*', StringComparison.Ordinal) is > 0 and var at ? new string('z', int.Parse(note[(at + 1)..], null)) : note));

    public const string Collection = "notes", Ordered = "ordered";

    internal sealed class Type : IReplicatedType
    {
        public string TypeId => "test";

        public Reject? CheckCreate(Literal create, TypeRegistry types, ObjectScope? parent) => null;

        public ReplicatedObject Open(ObjectScope scope, Literal.Map create) => new Notes(scope);
    }
}
