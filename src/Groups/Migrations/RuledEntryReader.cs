using System.Diagnostics;
using Hhs.Model.Types.Space;

namespace Hhs.Model.Types.Ruled;

/// <summary>Parses the payloads of a space with rules. The result depends only on the payload and its history, and never on the rules.</summary>
internal sealed class RuledEntryReader(ObjectScope scope, MapNames maps)
{
    private readonly Func<string, MemberDefinition> _mapNamed = name => maps[name];
    private readonly Dictionary<int, Parsed> _recent = [];
    // The JSON of new entries that left _recent before a seal came. They are judged later, and would be decrypted again for that.
    private Dictionary<int, byte[]> _backlog = [];
    private long _backlogBytes;

    /// <summary>The JSON of the payloads that <see cref="KeepTexts"/> has chosen.</summary>
    public EntryBytesCache Texts { get; } = new();

    /// <summary>Returns the parsed entry with the given number.</summary>
    public SpaceEntry EntryAt(int number)
    {
        if (_recent.TryGetValue(number, out var known)) return known.Entry;
        if (number == 0) return new SpaceEntry.Create();
        if (IsRevocation(number)) return new RuledEntry.Revocation();
        var payload = PayloadOf(number);
        var entry = Read(payload, scope.Log.VersionOf(number), out var why) ?? throw new UnreachableException(why.ToString());
        Cache(number, payload, entry);
        return entry;
    }

    public Literal.Map PayloadOf(int number)
    {
        if (_recent.TryGetValue(number, out var known)) return known.Payload;
        return FindText(number) is { } text ? (Literal.Map)LiteralReader.ReadTrusted(text) : scope.PayloadOf(number);
    }

    public byte[] TextOf(int number) => FindText(number) ?? JsonText.Write(PayloadOf(number));

    public void Cache(int number, Literal.Map payload, SpaceEntry entry)
    {
        if (_recent.Count >= RecentMax)
        {
            int median = _recent.Keys.Order().ElementAt(RecentMax / 2);
            foreach (int other in _recent.Keys.Where(other => other < median)) MoveToBacklog(other);
        }
        _recent[number] = new(payload, entry, IsNew: number == scope.Log.Count);
    }

    public void Evict(Func<int, bool> isObsolete)
    {
        foreach (int number in _recent.Keys.Where(isObsolete)) _recent.Remove(number);
        foreach (int number in _backlog.Keys.Where(isObsolete))
        {
            _backlogBytes -= _backlog[number].Length;
            _backlog.Remove(number);
        }
    }

    /// <summary>Drops the texts that were kept for judging. Call it when all entries are judged.</summary>
    public void ClearBacklog() => (_backlog, _backlogBytes) = ([], 0);

    /// <summary>Keeps the payloads of these entries as texts, so that they need no further decryption. The most useful come first.</summary>
    public void KeepTexts(IEnumerable<int> entries) => Texts.Keep(entries, TextOf);

    public bool IsRevocation(int entry) => scope.Log.TagsOf(entry).Contains(RevocationTag);

    /// <summary>Parses a payload that is based on a version. Returns null and sets the reason if it is malformed.</summary>
    public SpaceEntry? Read(Literal.Map payload, DagVersion at, out Reject why)
    {
        why = RuledFormats.CheckEntry(payload) ?? default;
        if (why != default) return null;
        return payload.Text("action") switch
        {
            "transact" => RuledTransactionReader.Read(payload, _mapNamed, out why),
            "resolve" => ReadResolve(payload, at, out why),
            "rules" => RuleBook.TryRead(payload.Text("text")!, out why) is { } rules ? new RuledEntry.Amendment(rules, payload.Text("key")) : null,
            _ => payload.Text("sealer") is { } device ? new RuledEntry.Appointment(device) : new SpaceEntry.Seal(""),
        };
    }

    private byte[]? FindText(int number) => Texts.Find(number) ?? _backlog.GetValueOrDefault(number);

    private void MoveToBacklog(int number)
    {
        _recent.Remove(number, out var parsed);
        if (!parsed!.IsNew || _backlogBytes >= BacklogBytesMax) return;
        byte[] text = JsonText.Write(parsed.Payload);
        _backlog[number] = text;
        _backlogBytes += text.Length;
    }

    private SpaceEntry.Resolve? ReadResolve(Literal.Map payload, DagVersion at, out Reject why)
    {
        why = default;
        bool isInHistory = scope.Log.TryIndex(ContentHash.Parse(payload.Text("transaction")!), out int number) && scope.Log.Includes(at, number);
        // Only transactions are indexed by this tag, so a large transaction need not be decrypted for each small entry that names it.
        if (isInHistory && scope.Log.TagsOf(number).Contains(TransactionTag)) return new("", number, payload.Text("how") == "retry");
        why = new(RejectCode.InvalidOperation, "there is no such transaction in the history of the resolve");
        return null;
    }

    /// <summary>The index tag of each transaction.</summary>
    public static readonly Tag TransactionTag = new("transact", "t");

    public static readonly Tag RevocationTag = new(ObjectScope.ExternalPermissionsKey, "t");

    public const int RecentMax = 4096;

    private const int BacklogBytesMax = 32 << 20;   // Further entries are decrypted again.

    private sealed record Parsed(Literal.Map Payload, SpaceEntry Entry, bool IsNew);
}
