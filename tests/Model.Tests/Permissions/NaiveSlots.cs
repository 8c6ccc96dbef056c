namespace Hhs.Model.Tests.Types.Capabilities;

/// <summary>docs/protocol/capabilities.md#capabilities-as-slots, read literally: rounds over sets of all operations, until nothing changes.</summary>
internal sealed class NaiveSlots(NaiveLog log) : NaiveCapabilities(log, isOurs: false)
{
    private readonly Dictionary<ulong, ulong> _live = [];

    /// <summary>How often operations had to be void since nothing else decides them.</summary>
    public int Contests { get; private set; }

    private bool IsConcurrent(ulong version, int entry) =>
        (Log.History(version) & NaiveLog.Bit(entry)) == 0 && (version & ~Log.History(NaiveLog.Bit(entry))) != 0;

    private IEnumerable<int> Beside(ulong version, ulong from) => NaiveLog.Entries(Log.History(from)).Where(entry => IsConcurrent(version, entry));

    public override int[] SurvivingOrigins(string cap, ulong at, ulong from)
    {
        int[] latest = Log.Cover(at, entry => IsAbout(entry, cap));
        return latest.Any(entry => IsDeletion(entry, cap)) || Beside(at, from).Any(entry => IsDeletion(entry, cap)) ? [] : latest;
    }

    public override string[] ManagedBy(string cap, ulong at, ulong from) =>
        SurvivingOrigins(cap, at, from) is { Length: > 0 } origins ? ManagersIn(origins.MaxBy(origin => Log.Hashes[origin].ToString(), StringComparer.Ordinal), cap) : [];

    public override bool Has(string who, string cap, ulong at, ulong from)
    {
        ulong live = Live(from);
        return Has(who, cap, at, from, live, live);
    }

    private bool Has(string who, string cap, ulong at, ulong from, ulong grants, ulong revokes)
    {
        if (IsCreator(who)) return true;
        if (SurvivingOrigins(cap, at, from).Length == 0 || Beside(at, from).Any(IsRevoke)) return false;
        int[] below = [.. NaiveLog.Entries(Log.History(at))], granted = [.. below.Where(IsGrant)];
        return granted.Length > 0 && below.Where(IsRevoke).All(revoke => granted.Any(grant => IsBelow(revoke, grant)));

        bool IsOfPair(int e) => Of(e).Grantee == who && Of(e).Cap == cap;
        bool IsGrant(int e) => IsOfPair(e) && Of(e).Action == "grant" && (grants & NaiveLog.Bit(e)) != 0;
        bool IsRevoke(int e) => IsOfPair(e) && Of(e).Action == "revoke" && (revokes & NaiveLog.Bit(e)) != 0;
    }

    private bool IsBelow(int entry, int other) => entry != other && (Log.History(NaiveLog.Bit(other)) & NaiveLog.Bit(entry)) != 0;

    private IEnumerable<string> ManagersOf(int operation) => ManagedBy(Of(operation).Cap, NaiveLog.Bit(operation), NaiveLog.Bit(operation)).Where(manager => manager != "creator");

    private bool IsMet(int operation, ulong from, ulong grants, ulong revokes)
    {
        ulong others = ~NaiveLog.Bit(operation);
        return IsCreator(Of(operation).Author)
            || ManagersOf(operation).Any(manager => Has(Of(operation).Author, manager, NaiveLog.Bit(operation), from, grants & others, revokes & others));
    }

    /// <summary>The live grants and revokes, as judged from a version.</summary>
    public ulong Live(ulong from)
    {
        from = Log.History(from);
        if (_live.TryGetValue(from, out ulong live)) return live;
        ulong all = 0, isVoid = 0;
        foreach (int entry in NaiveLog.Entries(from)) all |= Of(entry).Action is "grant" or "revoke" ? NaiveLog.Bit(entry) : 0;
        while (true)
        {
            ulong possible = all & ~isVoid, sure, before;
            do
            {
                (before, sure) = (possible, Smallest(0, set => (set, possible)));
                possible = Smallest(sure, set => (set, sure));
            }
            while (possible != before);
            ulong rest = possible & ~sure;
            if (rest == 0) return _live[from] = sure;
            Contests++;
            // Groups from which no link leads out: whatever an operation gets to gets back to it.
            var reached = NaiveLog.Entries(rest).ToDictionary(entry => entry, entry => Reached(entry, from, sure, rest));
            foreach (var (entry, group) in reached)
            {
                if (NaiveLog.Entries(group).All(other => (reached[other] & NaiveLog.Bit(entry)) != 0)) isVoid |= NaiveLog.Bit(entry);
            }
        }

        ulong Smallest(ulong set, Func<ulong, (ulong Grants, ulong Revokes)> counting)
        {
            for (ulong before = ~set; before != set;)
            {
                before = set;
                foreach (int entry in NaiveLog.Entries(all & ~isVoid & ~set))
                {
                    var (grants, revokes) = counting(set);
                    if (IsMet(entry, from, grants, revokes)) set |= NaiveLog.Bit(entry);
                }
            }
            return set;
        }
    }

    private ulong Reached(int entry, ulong from, ulong sure, ulong rest)
    {
        ulong reached = 0, open = NaiveLog.Bit(entry);
        while (open != 0)
        {
            int next = System.Numerics.BitOperations.TrailingZeroCount(open);
            reached |= NaiveLog.Bit(next);
            open |= RestsOn(next, from, sure, rest) & ~NaiveLog.Bit(next);
            open &= ~reached;
        }
        return reached;
    }

    // What keeps an operation open: by each managing capability of which its author may or may not be a holder.
    private ulong RestsOn(int operation, ulong from, ulong sure, ulong rest)
    {
        ulong at = NaiveLog.Bit(operation), links = 0, possible = sure | rest, below = Log.History(at) & ~at;
        string author = Of(operation).Author;
        foreach (string manager in ManagersOf(operation))
        {
            if (Has(author, manager, at, from, sure & ~at, possible & ~at) == Has(author, manager, at, from, possible & ~at, sure & ~at)) continue;
            ulong pair = 0, revokes = 0;
            foreach (int entry in NaiveLog.Entries(possible & ~at).Where(entry => Of(entry).Grantee == author && Of(entry).Cap == manager))
            {
                pair |= NaiveLog.Bit(entry);
                if (Of(entry).Action == "revoke" && IsConcurrent(at, entry)) revokes |= NaiveLog.Bit(entry);
            }
            links |= revokes & rest;
            if (Has(author, manager, at, at, sure & ~at, possible & ~at)) continue;   // what was known there suffices
            foreach (int entry in NaiveLog.Entries(pair & below & rest))
            {
                if (!NaiveLog.Entries(pair & below & sure).Any(other => IsBelow(entry, other))) links |= NaiveLog.Bit(entry);
            }
        }
        return links;
    }
}
