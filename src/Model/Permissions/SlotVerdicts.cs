using Hhs.Model.Types.Capabilities;

namespace Hhs.Model;

/// <summary>Decides which grants and revokes take effect (are live) and which are ignored (are void), given all entries of one version.</summary>
/// <remarks>
/// <para>An operation is live if its author holds a managing capability at the operation's version.
/// That depends on which other operations are live. So all operations start as undecided.
/// An operation is decided as soon as no undecided operation can change its result.</para>
/// <para>Some operations may remain undecided
/// because they form a cycle, as when two managers revoke each other.
/// The class then takes each strongly connected group that depends on no other group, and makes it void.
/// That may decide further operations.</para>
/// <para>Only the dependencies of a queried operation are evaluated, each once.
/// Only managers can make that slow: at worst, it is quadratic in the number of their concurrent operations.</para>
/// <para>In formal terms,
/// the first step computes the least fixed point in Kleene's three-valued logic.
/// An operation relies only on grants in its history, so it never supports itself.
/// The fixed point therefore equals the well-founded model (Van Gelder, Ross and Schlipf, 1991).
/// Source: docs/protocol/capabilities.md#live-and-void.</para>
/// </remarks>
/// <param name="caps">The capability object.</param>
/// <param name="from">The version whose entries are taken into account.</param>
/// <param name="exists">Returns true if a capability exists at a version.</param>
internal sealed class SlotVerdicts(ReplicatedCapabilities caps, DagVersion from, Func<string, DagVersion, bool> exists)
{
    private readonly DagLog _log = caps.Scope.Log;
    private readonly Dictionary<string, SlotPair> _pairs = new(StringComparer.Ordinal);
    private readonly Queue<SlotOperation> _queue = [];
    private readonly Dictionary<int, bool> _verdicts = [];

    /// <summary>Returns true if the grant or revoke with the given entry number takes effect, because its author had the right to write it.</summary>
    public bool IsLive(int entry)
    {
        if (_verdicts.TryGetValue(entry, out bool isLive)) return isLive;
        var at = _log.VersionOf(entry);
        var (_, author, cap, _) = caps.Index.OperationOf(entry);
        isLive = caps.Scope.IsLive?.Invoke(entry) != false
            && (caps.IsCreator(author) || RequiredPairs(author, cap, at).Any(pair => new SlotQuery(caps.Scope, DecidePair(pair), at, null).Answer() == true));
        // If the operation is part of a dependency cycle, `DecidePair` has already stored a result for it. That result takes precedence over `isLive`.
        return _verdicts.TryGetValue(entry, out bool known) ? known : _verdicts[entry] = isLive;
    }

    // To grant or revoke `cap`, the author must hold a capability that manages `cap`.
    // This method returns each such capability, paired with the author. The list of managers comes from `at` alone.
    // Concurrent revokes matter only later, when the caller checks whether the author holds one.
    private IEnumerable<string> RequiredPairs(string author, string cap, DagVersion at) => SlotJudge.RuleOf(caps, cap, at, at).Managers
        .Where(manager => manager != CapabilityType.CreatorManager && exists(manager, at)).Select(manager => ReplicatedCapabilities.PairOf(author, manager));

    private SlotPair DecidePair(string name)
    {
        if (_pairs.TryGetValue(name, out var pair)) return pair;
        var found = new Stack<SlotPair>();
        var undecided = new List<SlotOperation>();
        pair = Find(name);
        while (found.TryPop(out var next)) Read(next);
        Decide(undecided);
        foreach (var operation in undecided)
        {
            foreach (var query in operation.Queries) query.Pair.Dependents.Clear();
            operation.Queries.Clear();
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
                undecided.Add(operation);
                foreach (string name in RequiredPairs(author, cap, operation.At))
                {
                    var required = Find(name);
                    operation.Queries.Add(new(caps.Scope, required, operation.At, operation));
                    required.Dependents.Add(operation);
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
            var components = ComponentsOf(group);
            if (components.Count > 1)
            {
                // Push in reverse order, so that the first component, which depends on no other, is handled first.
                for (int i = components.Count - 1; i >= 0; i--) groups.Push(components[i]);
                continue;
            }
            foreach (var operation in group) Settle(operation, isLive: false);
            Propagate();
        }
    }

    // Returns the groups of mutually dependent operations. Each group comes after the groups that it depends on.
    private static List<List<SlotOperation>> ComponentsOf(List<SlotOperation> group)
    {
        for (int i = 0; i < group.Count; i++) group[i].GroupIndex = i;
        var components = StrongComponents.Of(group.Count, place =>
            group[place].Queries.SelectMany(query => query.Dependencies()).Select(other => other.GroupIndex));
        foreach (var operation in group) operation.GroupIndex = -1;
        return components.ConvertAll(component => component.ConvertAll(place => group[place]));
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
        operation.IsLive = _verdicts[operation.Entry] = isLive;
        if (isLive) (operation.IsRevoke ? pair.LiveRevokes : pair.LiveGrants).Add(operation);
        else if (!operation.IsRevoke) pair.VoidGrants++;
        foreach (var dependent in pair.Dependents) Enqueue(dependent);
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
        foreach (var query in operation.Queries)
        {
            bool? holds = query.Answer();
            if (holds == true) return true;
            if (holds is null) isLive = null;
        }
        return isLive;
    }
}
