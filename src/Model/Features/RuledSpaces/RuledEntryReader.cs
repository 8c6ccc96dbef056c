using System.Diagnostics;
using Hhs.Model.Types.Conditions;
using Hhs.Model.Types.Space;

namespace Hhs.Model.Types.Ruled;

/// <summary>Parses the payloads of a space with rules. The result depends only on the payload and its history, and never on the rules.</summary>
internal sealed class RuledEntryReader(ObjectScope scope, MapNames maps)
{
    private readonly Dictionary<int, SpaceEntry> _recent = [];

    /// <summary>Returns the parsed entry with the given number.</summary>
    public SpaceEntry EntryAt(int number)
    {
        if (_recent.TryGetValue(number, out var known)) return known;
        if (number == 0) return new SpaceEntry.Create();
        if (IsRevocation(number)) return new RuledEntry.Revocation();
        var entry = Read(scope.PayloadOf(number), scope.Log.VersionOf(number), out var why) ?? throw new UnreachableException(why.ToString());
        Cache(number, entry);
        return entry;
    }

    /// <summary>The number of parsed entries in the cache. Any other entry has to be decrypted again.</summary>
    public int CachedCount => _recent.Count;

    public void Cache(int number, SpaceEntry entry)
    {
        if (_recent.Count >= RecentMax) _recent.Clear();
        _recent[number] = entry;
    }

    public void ClearCache() => _recent.Clear();

    public bool IsRevocation(int entry) => scope.Log.TagsOf(entry).Contains(RevocationTag);

    /// <summary>Parses a payload that is based on a version. Returns null and sets the reason if it is malformed.</summary>
    public SpaceEntry? Read(Literal.Map payload, DagVersion at, out Reject why)
    {
        why = RuledFormats.CheckEntry(payload) ?? default;
        if (why != default) return null;
        return payload.Text("action") switch
        {
            "transact" => ReadTransaction(payload, out why),
            "resolve" => ReadResolve(payload, at, out why),
            "rules" => RuleBook.TryRead(payload.Text("text")!, out why) is { } rules ? new RuledEntry.Amendment(rules, payload.Text("key")) : null,
            _ => payload.Text("sealer") is { } device ? new RuledEntry.Appointment(device) : new SpaceEntry.Seal(""),
        };
    }

    private SpaceEntry.Transact? ReadTransaction(Literal.Map payload, out Reject why)
    {
        if (ReadConditions((Literal.Array)payload["require"]!, out why) is not { } conditions) return null;
        var written = ((Literal.Array)payload["ops"]!).Items;
        var operations = new (MemberDefinition, Literal.Map)[written.Length];
        if (operations.Length == 0) why = new(RejectCode.InvalidOperation, "a transaction has at least one operation");
        for (int i = 0; i < operations.Length && why == default; i++)
        {
            var each = (Literal.Map)written[i];
            var operation = (Literal.Map)each["payload"]!;
            why = RuledFormats.CheckOperation(operation) ?? default;
            operations[i] = (maps[each.Text("member")!], operation);
        }
        return why == default ? new("", conditions, operations, payload.Text("onConflict") == "review") : null;
    }

    private SpaceCondition[]? ReadConditions(Literal.Array require, out Reject why)
    {
        why = default;
        if (require.Items.IsEmpty) return [];
        why = ConditionReader<SpaceCondition>.CheckSize(require) ?? default;
        var conditions = new SpaceCondition[require.Items.Length];
        for (int i = 0; i < conditions.Length && why == default; i++)
            conditions[i] = ConditionReader<SpaceCondition>.Read(require.Items[i], ReadCondition, SpaceCondition.Compose, out why)!;
        return why == default ? conditions : null;
    }

    private SpaceCondition? ReadCondition(Literal.Map condition)
    {
        if (condition.Count != 2 || condition["member"] is not Literal.String name || !RuledFormats.MapName(name)) return null;
        var (kind, argument) = condition.Without("member").Entries[0];
        return ItemConditions.Of(kind, argument) is null ? null : new SpaceCondition.OnMember(maps[name.Value], kind, argument);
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

    private static readonly Tag RevocationTag = new(ObjectScope.ExternalPermissionsKey, "t");

    private const int RecentMax = 4096;
}
