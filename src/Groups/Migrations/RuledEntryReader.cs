using System.Diagnostics;
using Hhs.Model.Types.Space;

namespace Hhs.Groups;

/// <summary>Parses the payloads of a space with rules. The result depends only on the payload and its history, and never on the rules.</summary>
internal sealed class RuledEntryReader(ObjectScope scope, MapNames maps)
{
    private readonly Func<string, MemberDefinition> _mapNamed = name => maps[name];
    private readonly Dictionary<int, (Literal.Map Payload, SpaceEntry Entry)> _recent = [];

    /// <summary>Returns the parsed entry with the given number.</summary>
    public SpaceEntry EntryAt(int number)
    {
        if (_recent.TryGetValue(number, out var known)) return known.Entry;
        if (number == 0) return new SpaceEntry.Create();
        if (IsRevocation(number)) return new Revocation();
        var payload = PayloadOf(number);
        var entry = Read(payload, scope.Log.VersionOf(number), out var why) ?? throw new UnreachableException(why.ToString());
        Cache(number, payload, entry);
        return entry;
    }

    public Literal.Map PayloadOf(int number) => _recent.TryGetValue(number, out var known) ? known.Payload : scope.PayloadOf(number);

    public void Cache(int number, Literal.Map payload, SpaceEntry entry)
    {
        if (_recent.Count >= RecentMax)
        {
            int median = _recent.Keys.Order().ElementAt(RecentMax / 2);
            foreach (int other in _recent.Keys.Where(other => other < median)) _recent.Remove(other);
        }
        _recent[number] = (payload, entry);
    }

    public bool IsRevocation(int entry) => scope.Log.TagsOf(entry).Contains(RevocationTag);

    /// <summary>Parses a payload that is based on a version. Returns null and sets the reason if it is malformed.</summary>
    public SpaceEntry? Read(Literal.Map payload, DagVersion at, out Reject why)
    {
        if (payload.Text("action") == "seal") why = Seal.Accepts(payload) ? default : MalformedSeal;
        else why = WriteFormats.CheckEntry(payload) ?? default;
        if (why != default) return null;
        SpaceEntry? entry = payload.Text("action") switch
        {
            "transact" => TransactionReader.Read(payload, _mapNamed, out why),
            "resolve" => ReadResolve(payload, at, out why),
            "rules" => RuleBook.TryRead(payload.Text("text")!, out why) is { } rules ? Amendment.Of(rules, payload) : null,
            _ => new SpaceEntry.Seal(""),
        };
        if (entry is not (SpaceEntry.Transact or Amendment) || GroupTransactions.FormatOf(payload) == GroupLimits.FirstFormat) return entry;
        why = RuledSpaceType.NewSyntax;
        return null;
    }

    private SpaceEntry.Resolve? ReadResolve(Literal.Map payload, DagVersion at, out Reject why)
    {
        why = default;
        bool isInHistory = scope.Log.TryIndex(ContentHash.Parse(payload.Text("transaction")!), out int number) && scope.Log.Includes(at, number);
        // Only transactions are indexed by this tag, so a large transaction need not be decrypted for each small entry that names it.
        if (isInHistory && scope.Log.TagsOf(number).Contains(GroupSpace.TransactionTag)) return new("", number, payload.Text("how") == "retry");
        why = new(RejectCode.InvalidOperation, "there is no such transaction in the history of the resolve");
        return null;
    }

    public static readonly Tag RevocationTag = new(ObjectScope.ExternalPermissionsKey, "t");

    // A seal that names a sealer is an appointment.
    private static readonly PayloadFormat Seal = WriteFormats.Entry(("sealer", false, PayloadFormat.Hash));

    private static readonly Reject MalformedSeal = new(RejectCode.InvalidOperation, "a seal names at most the key id of a sealer");

    private const int RecentMax = 4096;

    /// <summary>Stands for an entry of the private object that takes a right away. It changes no item.</summary>
    private sealed record Revocation() : SpaceEntry("");
}
