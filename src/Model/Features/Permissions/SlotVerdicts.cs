namespace Hhs.Model.Types.Capabilities;

/// <summary>Verdicts on grants and revokes, as judged from one version: a live one counts, a void one is looked through.</summary>
/// <remarks>
/// An operation is live if its author holds a managing capability where it was written, and other operations decide that. So this is a logic program
/// with negation, and the verdicts are its well-founded model (Van Gelder, Ross and Schlipf, 1991). What speaks for an operation lies below it in
/// the log, so nothing supports itself, and the least fixed point of the rules in Kleene's three-valued logic is the same model.
///
/// What stays open then contests itself, as two revokes of one another. Each strongly connected group that rests on no other is void, and may decide others.
///
/// Only what an asked operation depends on is looked at, and each verdict is found once.
/// Only managers can make that slow, at worst by the square of their concurrent operations. Source: docs/protocol/capabilities.md#live-and-void.
/// </remarks>
/// <param name="caps">The capability object.</param>
/// <param name="from">The version that is judged from.</param>
/// <param name="exists">Whether a capability is there at a version.</param>
internal sealed class SlotVerdicts(ReplicatedCapabilities caps, DagVersion from, Func<string, DagVersion, bool> exists)
{
    private readonly DagLog _log = caps.Scope.Log;
    private readonly Dictionary<string, SlotPair> _pairs = new(StringComparer.Ordinal);
    private readonly Queue<SlotOperation> _queue = [];
    private readonly Dictionary<int, bool> _known = [];

    /// <summary>Whether a grant or revoke, by its entry, is live.</summary>
    public bool IsLive(int entry)
    {
        if (_known.TryGetValue(entry, out bool isLive)) return isLive;
        var at = _log.VersionOf(entry);
        var (_, author, cap, _) = caps.Index.OperationOf(entry);
        isLive = caps.Scope.IsLive?.Invoke(entry) != false
            && (caps.IsCreator(author) || AskedBy(author, cap, at).Any(pair => new SlotQuestion(caps.Scope, Decided(pair), at, null).Answer() == true));
        // Where it depends on itself it has been decided with the others.
        return _known.TryGetValue(entry, out bool known) ? known : _known[entry] = isLive;
    }

    // The pairs of which one has to hold for an operation to be live. Who manages is read as it was known there; whether he holds that, as it is known now.
    private IEnumerable<string> AskedBy(string author, string cap, DagVersion at) => SlotJudge.RuleOf(caps, cap, at, at).Managers
        .Where(manager => manager != CapabilityType.CreatorManager && exists(manager, at)).Select(manager => ReplicatedCapabilities.PairOf(author, manager));

    private SlotPair Decided(string name)
    {
        if (_pairs.TryGetValue(name, out var pair)) return pair;
        var found = new Stack<SlotPair>();
        var open = new List<SlotOperation>();
        pair = Find(name);
        while (found.TryPop(out var next)) Read(next);
        Decide(open);
        foreach (var operation in open)
        {
            foreach (var question in operation.Asks) question.Pair.Askers.Clear();
            operation.Asks.Clear();
        }
        return pair;

        SlotPair Find(string each)
        {
            if (_pairs.TryGetValue(each, out var known)) return known;
            _pairs.Add(each, known = new(each));
            found.Push(known);
            return known;
        }

        void Read(SlotPair each)
        {
            foreach (int entry in _log.EntriesBetween(DagVersion.Empty, from, TagFilter.Of(caps.Scope.Tag(CapabilityTags.Grants, each.Name))))
            {
                if (caps.Scope.IsLive?.Invoke(entry) == false) continue;
                var (isRevoke, author, cap, _) = caps.Index.OperationOf(entry);
                var operation = new SlotOperation(each, _log.VersionOf(entry), isRevoke);
                (isRevoke ? each.Revokes : each.Grants).Add(operation);
                if (caps.IsCreator(author))
                {
                    Settle(operation, isLive: true);
                    continue;
                }
                open.Add(operation);
                foreach (string name in AskedBy(author, cap, operation.At))
                {
                    var asked = Find(name);
                    operation.Asks.Add(new(caps.Scope, asked, operation.At, operation));
                    asked.Askers.Add(operation);
                }
            }
        }
    }

    private void Decide(List<SlotOperation> operations)
    {
        foreach (var operation in operations.OrderBy(operation => operation.Entry)) Enqueue(operation);
        Propagate();
        var groups = new Stack<List<SlotOperation>>([operations]);
        while (groups.TryPop(out var group))
        {
            group = group.FindAll(operation => operation.IsLive is null);
            if (group.Count == 0) continue;
            var parts = PartsOf(group);
            if (parts.Count > 1)
            {
                // The first one rests on none other.
                for (int i = parts.Count - 1; i >= 0; i--) groups.Push(parts[i]);
                continue;
            }
            foreach (var operation in group) Settle(operation, isLive: false);
            Propagate();
        }
    }

    // The groups of operations that rest on one another, each after those that it rests on.
    private static List<List<SlotOperation>> PartsOf(List<SlotOperation> group)
    {
        for (int i = 0; i < group.Count; i++) group[i].Place = i;
        var parts = StrongComponents.Of(group.Count, place => group[place].Asks.SelectMany(question => question.RestsOn()).Select(other => other.Place));
        foreach (var operation in group) operation.Place = -1;
        return parts.ConvertAll(part => part.ConvertAll(place => group[place]));
    }

    private void Propagate()
    {
        while (_queue.TryDequeue(out var operation))
        {
            operation.IsQueued = false;
            if (operation.IsLive is null && Judge(operation) is { } isLive) Settle(operation, isLive);
        }
    }

    private void Settle(SlotOperation operation, bool isLive)
    {
        var pair = operation.Pair;
        operation.IsLive = _known[operation.Entry] = isLive;
        if (isLive) (operation.IsRevoke ? pair.LiveRevokes : pair.LiveGrants).Add(operation);
        else if (!operation.IsRevoke) pair.VoidGrants++;
        foreach (var asker in pair.Askers) Enqueue(asker);
    }

    private void Enqueue(SlotOperation operation)
    {
        if (operation.IsQueued || operation.IsLive is not null) return;
        operation.IsQueued = true;
        _queue.Enqueue(operation);
    }

    private static bool? Judge(SlotOperation operation)
    {
        bool? isLive = false;
        foreach (var question in operation.Asks)
        {
            bool? holds = question.Answer();
            if (holds == true) return true;
            if (holds is null) isLive = null;
        }
        return isLive;
    }
}
